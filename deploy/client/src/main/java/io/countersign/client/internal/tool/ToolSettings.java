package io.countersign.client.internal.tool;

import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.time.internal.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a tool reaches a ring.
 *
 * @param keys the names of the keys to offer; empty for all
 * @param certificates a file or directory with the keys' certificates and their issuers
 * @param timeout how long to wait for each signature
 * @param grant the id of an approved grant to sign under
 * @param name the document name that approvers see
 * @param note the reason that approvers see, or empty
 */
public record ToolSettings(
    Path clientConf,
    List<String> keys,
    Optional<Path> certificates,
    Duration timeout,
    Optional<String> grant,
    String name,
    String note) {
  private static final Duration SHORTEST_WAIT = Duration.ofSeconds(1);

  /** A request stays open for this long. */
  private static final Duration LONGEST_WAIT = Duration.ofDays(1);

  public ToolSettings {
    note = Remarks.typed("note", note);
    if (timeout.compareTo(SHORTEST_WAIT) < 0 || timeout.compareTo(LONGEST_WAIT) > 0) {
      throw new IllegalArgumentException(
          "the wait must be 1 second to 1 day, got " + Durations.text(timeout));
    }
  }
}
