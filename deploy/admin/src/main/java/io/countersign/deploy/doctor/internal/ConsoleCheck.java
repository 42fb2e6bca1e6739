package io.countersign.deploy.doctor.internal;

import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.console.internal.ConsoleListener;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a node serves its web console, with accounts for the people whom the record lists.
 */
final class ConsoleCheck {
  private static final String SUBJECT = "console";

  private ConsoleCheck() {}

  /** Returns nothing for a node that neither has a console nor needs one. */
  static Optional<Diagnosis> of(String node, Optional<NodeConfig.Console> console, Ring ring) {
    List<String> served = ring.servedAt(node);
    if (console.isPresent()) {
      return notServed(console.get()).or(() -> Optional.of(accounts(console.get(), served)));
    }
    return served.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Diagnoses.wrong(
                SUBJECT,
                "is off, so %s cannot sign in: run 'countersign node configure %s --console URL'"
                    .formatted(String.join(", ", served), node)));
  }

  private static Optional<Diagnosis> notServed(NodeConfig.Console console) {
    try {
      return ConsoleListener.problem(console)
          .map(cause -> Diagnoses.wrong(SUBJECT, "is not served, so nobody can sign in: " + cause));
    } catch (IOException e) {
      return Optional.of(
          Diagnoses.wrong(SUBJECT, console.folder() + " cannot be read: " + Causes.of(e)));
    }
  }

  private static Diagnosis accounts(NodeConfig.Console console, List<String> served) {
    List<ConsoleFolder.Entry> accounts;
    try {
      accounts = new ConsoleFolder(console.folder()).list();
    } catch (EvidenceException | UncheckedIOException e) {
      return Diagnoses.wrong(SUBJECT, console.folder() + " cannot be read: " + Causes.of(e));
    }
    List<String> names = accounts.stream().map(ConsoleFolder.Entry::name).toList();
    List<String> missing = served.stream().filter(name -> !names.contains(name)).toList();
    if (!missing.isEmpty()) {
      return Diagnoses.wrong(
          SUBJECT,
          "has no key of %s, whom the record lists: run 'countersign member account invite' or 'countersign member revoke'"
              .formatted(String.join(", ", missing)));
    }
    List<String> waiting =
        accounts.stream()
            .filter(one -> !one.consented() || !(one.viewer() || served.contains(one.name())))
            .map(ConsoleFolder.Entry::name)
            .toList();
    return waiting.isEmpty()
        ? Diagnoses.good(SUBJECT, "at " + console.url() + "; accounts: " + accounts.size())
        : Diagnoses.of(
            SUBJECT,
            Verdict.NOTE,
            "the enrolment of %s is unfinished: see 'countersign member account list'"
                .formatted(String.join(", ", waiting)));
  }
}
