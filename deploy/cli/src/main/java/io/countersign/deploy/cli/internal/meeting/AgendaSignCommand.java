package io.countersign.deploy.cli.internal.meeting;

import io.countersign.admin.internal.meeting.BetweenMeetings;
import io.countersign.admin.internal.minutes.MinutesFolder;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.agenda.Agenda;
import io.countersign.admin.internal.signing.agenda.AgendaSigning;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproveCommand;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.internal.text.Plural;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign key meeting sign}: has the holders approve an agenda, and writes its results.
 */
@Command(
    name = "sign",
    description = {
      "Sign all items of an agenda, with one approval by each holder.",
      "With --card, it shows you the sheet and takes your approval. The other holders run 'countersign approve'. The results go into the meeting's minutes. If the command is interrupted or exits with 4, repeat it.",
      "Example: countersign key meeting sign agenda.conf --card ada.card"
    },
    mixinStandardHelpOptions = true)
final class AgendaSignCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private CardOptions card = new CardOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "AGENDA", description = "The agenda's file.")
  private Path file = Path.of("");

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description =
          "How long to wait for the other holders (default: 1h; a bare number is seconds).")
  private Duration wait = Duration.ofHours(1);

  @Override
  public Integer call() throws IOException, InterruptedException {
    Agenda agenda = Agenda.read(file);
    RingFolder folder = options.existing();
    Patience patience = new Patience(wait, Console::say);
    try (Session session = Session.open(folder, Console::say).waitBy(patience)) {
      if (BetweenMeetings.of(options.home(), folder, session).isPresent()) {
        throw new CommandFailure(
            ExitCode.REMOTE,
            "no meeting runs on this laptop: run 'countersign key meeting start' in another terminal");
      }
      RecordSync.refresh(session);
      return report(
          AgendaSigning.run(
              session,
              agenda,
              this::approve,
              patience,
              () -> MinutesFolder.ofMeeting(folder).publish()));
    }
  }

  private void approve(String request) throws IOException, InterruptedException {
    if (card.isGiven()) {
      ApproveCommand.approveOwn(request, options, card, confirmation);
    }
    Console.say("each other holder runs: countersign approve --card NAME.card");
  }

  private int report(AgendaSigning.Result result) {
    Reply reply = result.reply();
    int exit = Outcomes.exit(reply).code();
    List<String> files = result.files().stream().map(Path::toString).toList();
    if (reply.isDone()) {
      Console.say(
          "%s is signed: %s to publish".formatted(file, Plural.count(files.size(), "file")));
    } else {
      Console.say(RequestOutcomes.sentence(reply, "the agenda"));
      if (reply.outcome() == Outcome.REFUSED) {
        Console.say(
            files.isEmpty()
                ? "to ask again, repeat the command"
                : "only the files below are signed: take their items off the agenda, and repeat the command");
      }
    }
    if (options.json()) {
      Console.json(
          Map.of(
              "exit",
              exit,
              "id",
              reply.id(),
              "state",
              reply.answer().status().state(),
              "files",
              files));
    } else if (files.isEmpty()) {
      Console.print(reply.id());
    } else {
      files.forEach(Console::print);
    }
    return exit;
  }
}
