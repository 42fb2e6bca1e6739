package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.reshare.internal.AppliedStatement;
import io.countersign.protocol.reshare.internal.DestructionReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Asks every holder of an ended epoch for its destruction receipt, and logs it. After a restart it
 * asks again. It also decides when a leaving device can be revoked.
 */
final class Receipts {
  /** Time that a leaving device that is down gets to appear, as after a coordinator's start. */
  static final Duration TIMEOUT_WHILE_DOWN = Duration.ofSeconds(3);

  /** Time for which a leaving device can put off its revocation by giving no receipt. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Short, because a device declines while it is still replacing its shares in memory. */
  private static final Duration FIRST_REPEAT = Duration.ofMillis(250);

  /** By key and device, the last ended epoch in which the device was a holder. */
  private final Map<String, Map<String, Integer>> held = new TreeMap<>();

  /** By key and device, the epoch of the latest receipt. */
  private final Map<List<String>, Integer> received = new HashMap<>();

  /** By leaving device, the time at which it was first seen without a key. */
  private final Map<String, Instant> keyless = new TreeMap<>();

  private Questions questions = new Questions(FIRST_REPEAT);
  private Octets record = Octets.EMPTY;

  /** Follows the ring's record. */
  void update(Turn turn) {
    Ring ring = turn.ring();
    if (ring.hash().equals(record)) {
      return;
    }
    record = ring.hash();
    questions = new Questions(FIRST_REPEAT);
    held.clear();
    for (Ring.KeySet key : keys(ring)) {
      Map<String, Integer> last = new TreeMap<>();
      for (Ring.KeySet was : KeyEpochs.former(ring, key)) {
        was.record().devices().forEach(device -> last.put(device.name(), KeyEpochs.epoch(was)));
      }
      held.put(key.name(), last);
    }
    List<String> removable = AutomaticDrafts.removable(ring);
    keyless.keySet().retainAll(removable);
    removable.forEach(device -> keyless.putIfAbsent(device, turn.now()));
  }

  /** Restarts the timeout for leaving devices. A standby knows nothing of their health. */
  void startWaiting(Turn turn) {
    keyless.replaceAll((device, since) -> turn.now());
  }

  void on(Turn turn, String device, DestructionReceipt receipt) {
    String key = receipt.key();
    if (receipt.device().equals(device)
        && owes(key, device)
        && receipt.epoch() > holders(key).getOrDefault(device, 0)
        && receipt.epoch() <= KeyEpochs.epoch(turn.ring().key(key).orElseThrow())
        && receipt.isValid(turn.ring())) {
      received.put(List.of(key, device), receipt.epoch());
      turn.log(
          "destruction-receipt",
          Map.of(
              "device",
              device,
              "key",
              key,
              "epoch",
              receipt.epoch(),
              "signature",
              receipt.signature().hex()));
    }
  }

  /**
   * Asks for the receipts that are owed, with the statements that secure the new epoch if there are
   * enough.
   */
  void ask(Turn turn, AppliedRecords applied) {
    for (Ring.KeySet key : keys(turn.ring())) {
      for (String device : holders(key.name()).keySet()) {
        if (owes(key.name(), device) && turn.isCurrent(device)) {
          List<AppliedStatement> statements = applied.of(key);
          if (AppliedStatement.secure(turn.ring(), key, statements)) {
            questions.ask(
                turn,
                device,
                "settle " + key.name(),
                () -> new ReshareMessage.Settle(key.name(), KeyEpochs.epoch(key), statements));
          }
          questions.ask(
              turn,
              device,
              key.name(),
              () -> new ReshareMessage.AskReceipt(key.name(), KeyEpochs.epoch(key)));
        }
      }
    }
  }

  /** Returns the leaving devices to revoke now. */
  List<String> departures(Turn turn) {
    return keyless.entrySet().stream()
        .filter(e ->
            held.keySet().stream().noneMatch(key -> owes(key, e.getKey()))
                || turn.hasPassed(
                    turn.isUp(e.getKey()) ? TIMEOUT : TIMEOUT_WHILE_DOWN, e.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  List<CustodyView.Key> view(Ring ring) {
    return keys(ring).stream().map(key -> view(ring, key)).toList();
  }

  private CustodyView.Key view(Ring ring, Ring.KeySet key) {
    String name = key.name();
    return new CustodyView.Key(
        name,
        KeyEpochs.epoch(key),
        KeyEpochs.since(ring, key).getEpochSecond(),
        key.record().threshold(),
        key.record().devices().stream().map(KeyRecord.Device::name).toList(),
        KeyEpochs.absent(ring, name),
        holders(name).keySet().stream().filter(d -> !owes(name, d)).toList(),
        holders(name).keySet().stream().filter(d -> owes(name, d) && !ring.revokes(d)).toList());
  }

  private Map<String, Integer> holders(String key) {
    return held.getOrDefault(key, Map.of());
  }

  private boolean owes(String key, String device) {
    return received.getOrDefault(List.of(key, device), 0) <= holders(key).getOrDefault(device, -1);
  }

  private static List<Ring.KeySet> keys(Ring ring) {
    return ring.keys().stream().filter(key -> !key.deleted()).toList();
  }
}
