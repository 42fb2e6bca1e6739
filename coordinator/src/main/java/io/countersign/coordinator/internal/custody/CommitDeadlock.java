package io.countersign.coordinator.internal.custody;

import io.countersign.assessment.internal.facts.BoundDevices;
import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Detects that no configuration record can be signed, because a device was restored from a backup
 * while a resharing was being committed. The commit is the record that switches a key to its new
 * shares. A device that gave a partial signature for it is bound, and signs no other record. A
 * restored device signs no commit.
 *
 * <p>Neither rule can be relaxed automatically. The commit may be complete somewhere, so a second
 * record would split the ring. And the commit destroys old shares while it counts on new ones that
 * a restore lost.
 */
final class CommitDeadlock {
  private CommitDeadlock() {}

  /** Describes the deadlock and the way out, if enough devices run and can agree on no record. */
  static Optional<OrderViews.Stage> find(Turn turn, Set<String> bound) {
    Set<String> restored = turn.restored().keySet();
    if (bound.isEmpty() || restored.isEmpty()) {
      return Optional.empty();
    }
    Ring ring = turn.ring();
    int threshold = ring.swa().record().threshold();
    List<String> absent = KeyEpochs.absent(ring, RingRecord.SWA);
    List<String> holders =
        ring.swa().record().devices().stream()
            .map(KeyRecord.Device::name)
            .filter(device -> !ring.revokes(device) && !absent.contains(device))
            .toList();
    List<String> up = holders.stream().filter(turn::isUp).toList();
    long forCommit =
        AutomaticRecord.signers(ring).stream()
            .filter(device -> up.contains(device) && !restored.contains(device))
            .count();
    long free = up.stream().filter(device -> !bound.contains(device)).count();
    if (up.size() < threshold || forCommit >= threshold || free >= threshold) {
      return Optional.empty();
    }
    List<String> chosen = up.stream().filter(bound::contains).limit(threshold - free).toList();
    List<String> down = holders.stream().filter(device -> !up.contains(device)).toList();
    String note =
        ("no record can be signed since the restore of %s. %s that no node has record %d, stop %s,"
                + " and run 'countersign backup restore FILE --replace' there with a backup from before this resharing. Then confirm all tickets together")
            .formatted(
                String.join(", ", restored),
                down.isEmpty()
                    ? "Check"
                    : "Start or restore %s. Only if you cannot, check"
                        .formatted(String.join(", ", down)),
                ring.sequence() + 1,
                String.join(", ", chosen));
    return Optional.of(
        new OrderViews.Stage(
            CustodyView.COMMITTING,
            chosen.stream().map(BoundDevices::waitFor).toList(),
            true,
            note));
  }
}
