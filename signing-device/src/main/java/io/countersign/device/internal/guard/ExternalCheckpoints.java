package io.countersign.device.internal.guard;

import io.countersign.device.DeviceLimits;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Witnesses the log checkpoints of a device's heartbeat sources and satellites with a {@link
 * HeadWitness} (I7). They talk only to their devices, so no cluster node can do this. Confined to
 * the guard actor.
 */
public final class ExternalCheckpoints {
  private final String device;

  private final Logger log;
  private HeadWitness heads;

  /**
   * @param known the checkpoints already in the device's log
   */
  public ExternalCheckpoints(String device, HeadWitness known, Logger log) {
    this.device = device;

    this.heads = known;
    this.log = log;
  }

  /** Returns the entries to log for a checkpoint that its node sent to this device. */
  public List<LogEntry> take(HeadStatement head, Ring ring, Instant now) {
    if (head.equals(HeadStatement.NONE)) {
      return List.of();
    }
    HeadWitness.Taken taken =
        heads.take(List.of(head), ring, device, now, DeviceLimits.DEFAULT.witnessEvery());
    heads = taken.witness();
    taken.wrong().ifPresent(wrong -> log.warn("{} told {}", head.node(), wrong));
    List<LogEntry> entries = new ArrayList<>();
    for (HeadWitness.Finding finding : taken.findings()) {
      if (finding.alarm()) {
        log.warn("{}", finding.text());
      }
      entries.add(finding.entry());
    }
    return List.copyOf(entries);
  }
}
