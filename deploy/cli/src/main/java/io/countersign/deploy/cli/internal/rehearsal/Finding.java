package io.countersign.deploy.cli.internal.rehearsal;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.internal.rehearsal.Answer;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result for one share or card.
 *
 * @param kind {@code device}, {@code machine}, {@code person} or {@code role}
 * @param share {@code key/family}; empty for a card
 * @param state one of an {@link Answer}, or {@link #WRONG}
 * @param text what was tested, or the cause and the next step
 */
public record Finding(String kind, String name, String share, String state, String text) {
  /** State of an answer that claims a proof and does not verify. */
  static final String WRONG = "wrong";

  static final String PERSON = "person";

  public String line() {
    return "%-7s %-7s %-10s %-11s %s".formatted(state, kind, name, share, text);
  }

  /** Returns the exit code of the worst finding. */
  public static ExitCode exit(List<Finding> findings) {
    return Stream.of(ExitCode.INTEGRITY, ExitCode.REMOTE, ExitCode.PENDING)
        .filter(code -> findings.stream().anyMatch(finding -> finding.exit() == code))
        .findFirst()
        .orElse(ExitCode.DONE);
  }

  private ExitCode exit() {
    return switch (state) {
      case Answer.PROVED, Answer.LOCKED -> ExitCode.DONE;
      case Answer.PENDING -> ExitCode.PENDING;
      case WRONG -> ExitCode.INTEGRITY;
      default -> ExitCode.REMOTE;
    };
  }
}
