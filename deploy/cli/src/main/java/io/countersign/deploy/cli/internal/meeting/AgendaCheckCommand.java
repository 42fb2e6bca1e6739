package io.countersign.deploy.cli.internal.meeting;

import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.meeting.BetweenMeetings;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.agenda.Agenda;
import io.countersign.admin.internal.signing.agenda.AgendaCheck;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign key meeting check}: checks an agenda before anybody travels. */
@Command(
    name = "check",
    description = {
      "Check an agenda before the meeting, and print its sheet.",
      "It names every missing file, wrong fingerprint and expired key. It needs no ring, but on a holder's laptop it also checks the ring's keys.",
      "Example: countersign key meeting check agenda.conf"
    },
    mixinStandardHelpOptions = true)
final class AgendaCheckCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Parameters(paramLabel = "AGENDA", description = "The agenda's file.")
  private Path file = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> sheet = check(Agenda.read(file));
    if (options.json()) {
      Console.json(Map.of("exit", ExitCode.DONE.code(), "sheet", sheet));
    } else {
      sheet.forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  /** Uses the ring only on a laptop. Any other machine's ring is not the one that will meet. */
  private List<String> check(Agenda agenda) throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    RingFolder folder = options.folder();
    if (!RingHome.isLaptop(folder)) {
      return AgendaCheck.sheet(agenda, Optional.empty(), _ -> Optional.empty(), Instant.now());
    }
    try (Session session = Session.open(folder)) {
      Optional<BetweenMeetings> off = BetweenMeetings.of(options.home(), folder, session);
      AgendaCheck.Copies copies =
          off.isPresent()
              ? off.get()::openPgp
              : key -> new KeyCertificates(session.access()).ifAvailable(key.name());
      return AgendaCheck.sheet(agenda, Optional.of(session.ring()), copies, Instant.now());
    }
  }
}
