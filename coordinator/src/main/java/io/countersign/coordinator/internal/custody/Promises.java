package io.countersign.coordinator.internal.custody;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Learns the next automatic record from the devices that gave a partial signature for it, perhaps
 * to another coordinator. Devices may name different records, and may lie, so each valid one gets
 * its turn.
 */
final class Promises {
  private final Map<String, Octets> documents = new TreeMap<>();
  private final Set<String> answered = new HashSet<>();
  private Questions questions = new Questions(Questions.WORK);
  private Map<String, Instant> restored = Map.of();
  private long sequence;
  private int turns;

  /** Follows the ring's record. */
  void update(Turn turn) {
    if (sequence != turn.ring().sequence() + 1) {
      sequence = turn.ring().sequence() + 1;
      documents.clear();
      askAgain();
    }
  }

  void askAgain() {
    answered.clear();
    questions = new Questions(Questions.WORK);
  }

  /** Returns the devices that have named a record. */
  Set<String> bound() {
    return Set.copyOf(documents.keySet());
  }

  /** Asks everybody again after a restore, which may begin or end a {@link CommitDeadlock}. */
  void ask(Turn turn) {
    Map<String, Instant> now = turn.restored();
    if (!now.equals(restored)) {
      restored = now;
      documents.keySet().removeAll(now.keySet());
      askAgain();
    }
    for (String device : signers(turn.ring())) {
      if (!answered.contains(device) && turn.isCurrent(device)) {
        questions.ask(turn, device, "", () -> new ReshareMessage.AskPromise(sequence));
      }
    }
  }

  void on(Turn turn, String device, ReshareMessage.Promised promised) {
    Ring ring = turn.ring();
    if (promised.sequence() != sequence
        || !signers(ring).contains(device)
        || !answered.add(device)) {
      return;
    }
    Octets document = promised.document();
    documents.remove(device);
    try {
      if (document.length() > 0 && document.length() <= AutomaticRecord.MAX_BYTES) {
        byte[] bytes = document.toByteArray();
        AutomaticRecord.check(ring, bytes);
        ProposedRecord.check(
            AdminDocument.proposedConfiguration(bytes, ring), ring, turn.wallClock(), true);
        documents.put(device, document);
      }
    } catch (EvidenceException | CheckFailed e) {
      turn.effect(
          new CustodyEffect.Unreadable(AutomaticRecord.CHECK, device + ": " + e.getMessage()));
    }
  }

  boolean hasOtherThan(Octets document) {
    return documents.values().stream().anyMatch(other -> !other.equals(document));
  }

  /** Returns the promised record whose turn it is. */
  Optional<Octets> next() {
    List<Octets> all = documents.values().stream().distinct().toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(turns++ % all.size()));
  }

  private static List<String> signers(Ring ring) {
    return ring.key(RingRecord.SWA).stream()
        .flatMap(key -> key.record().devices().stream())
        .map(KeyRecord.Device::name)
        .toList();
  }
}
