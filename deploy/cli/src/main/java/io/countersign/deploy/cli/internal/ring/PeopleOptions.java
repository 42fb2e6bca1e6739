package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.hosts.ring.FirstPeople;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.TrialCards;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that choose the approvers of a new local ring, and what the user is told of them. */
final class PeopleOptions {
  @Option(
      names = "--people",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "A.enrol,B.enrol,...",
      description =
          "The approvers' enrolment files (default: three trial cards). Each serves every device,"
              + " and two must approve.")
  private Optional<String> files = Optional.empty();

  @Option(
      names = "--machines",
      description =
          "Let programs APPROVE EVERYTHING, for tests, benchmarks and trials of tools. The ring"
              + " gets one RSA key, 'main', which signs any bytes.")
  private boolean machines;

  boolean areMachines() {
    return machines;
  }

  /** Demands people, so that an existing ring of machines is refused. */
  void require() {
    files = files.or(() -> Optional.of(""));
  }

  static Path connection(RingOptions options) {
    return options.folder().path().resolve(options.ring() + ".connection");
  }

  /**
   * Writes a new ring's connection file, and returns lines that say who approves, and how.
   *
   * @param byList true if the ring signs releases by a signing list
   */
  Introduction introduce(Session session, RingOptions options, boolean byList) throws IOException {
    List<String> lines = new ArrayList<>();
    if (machines) {
      return Introduction.NONE;
    }
    for (AccessPolicy.Person person : session.ring().policy().people()) {
      lines.add(
          "%s approves with the card whose words are: %s"
              .formatted(person.name(), HashWords.of(Enrolment.verified(person.enrolment()))));
    }
    List<String> locked =
        session.ring().keys().stream()
            .map(Ring.KeySet::name)
            .filter(session.ring().policy().custody()::isLocked)
            .toList();
    if (!locked.isEmpty()) {
      lines.add(
          "their cards lock %s: if fewer than two cards remain, these keys are lost"
              .formatted(String.join(", ", locked)));
    }
    String card = "--card CARD";
    if (settings().getsTrialCards()) {
      TrialCards cards = TrialCards.of(options.home(), options.ring());
      String first = TrialCards.NAMES.get(0);
      lines.add("their cards are FOR TRIAL ONLY: each lies beside its PIN, in " + cards.folder());
      card =
          Shell.line(
              "--card", cards.card(first).toString(), "--pin-file", cards.pin(first).toString());
    }
    Path connection = connection(options);
    PrivateFiles.replace(
        connection, ConnectionFile.of(session.ring(), session.config().coordinators()).text());
    String own = card + " " + Shell.line("--connection", connection.toString());
    return new Introduction(
        lines,
        List.of(
            (byList
                    ? "countersign sign --list signing.conf --wait 0"
                    : "countersign sign FILE --wait 0")
                + (options.ring().equals(RingOptions.DEFAULT_RING)
                    ? ""
                    : " --ring " + options.ring()),
            "countersign inbox " + own,
            "countersign approve ID " + (byList ? "--document dist " : "--document FILE ") + own));
  }

  /** The lines about a new ring's cards, and the commands with which its people try it. */
  record Introduction(List<String> cards, List<String> commands) {
    static final Introduction NONE = new Introduction(List.of(), List.of());

    void print() {
      cards.forEach(Console::say);
      if (!commands.isEmpty()) {
        Console.say("Ask for a signature, then approve it as two of the people:");
        commands.forEach(command -> Console.say("  " + command));
      }
    }
  }

  FirstPeople settings() {
    return new FirstPeople(
        !machines && files.orElse("").isEmpty(), files.map(PeopleOptions::paths));
  }

  private static List<Path> paths(String list) {
    return Pattern.compile(",")
        .splitAsStream(list)
        .map(String::strip)
        .filter(one -> !one.isEmpty())
        .map(Path::of)
        .toList();
  }
}
