package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a dealer from giving a paused key to a new holder before it has seen that holder's receipt
 * for the pause. A coordinator could otherwise withhold the pause, and sign with the new holder.
 * Receipts are not stored, because the coordinator repeats them. Thread-safe.
 */
public final class PauseHandover {
  private final Set<Seen> seen = ConcurrentHashMap.newKeySet();

  private record Seen(String deviceSerial, String pause) {}

  /** Returns the devices that an order adds to a key, if the pause concerns that key. */
  public static List<KeyRecord.Device> newHolders(ReshareOrder order, Pause pause) {
    if (order.name().equals(RingRecord.SWA)
        || (pause.scope().equals(Pause.KEY) && !pause.name().equals(order.name()))) {
      return List.of();
    }
    List<String> old =
        order.key().record().devices().stream().map(KeyRecord.Device::serial).toList();
    return order.devices().stream().filter(one -> !old.contains(one.serial())).toList();
  }

  /** Notes a receipt, if it is valid and confirms a pause in force. */
  public void note(String text, List<SignedPause> inForce, Ring ring) {
    try {
      PauseReceipt receipt = PauseReceipt.verified(text, ring);
      if (!receipt.ended() && inForce.stream().anyMatch(one -> one.id().equals(receipt.pause()))) {
        seen.add(new Seen(ring.party(receipt.device()).orElseThrow().serial(), receipt.pause()));
      }
    } catch (EvidenceException invalid) {
      // It confirms nothing, so the dealer goes on waiting.
    }
  }

  /**
   * Returns why the dealer must wait, if it must. A pause that still verifies needs its own
   * receipt, because the coordinator may hold back the end of an older one. For a former card, one
   * pause of each target is enough, because its small quota may keep a new holder from taking all
   * of them.
   */
  public Optional<String> whyWait(
      ReshareOrder order, List<String> targets, List<SignedPause> inForce, Ring ring, Instant now) {
    for (SignedPause pause : inForce) {
      List<SignedPause> enough = pause.verifies(ring, now) ? List.of(pause) : inForce;
      for (KeyRecord.Device device : newHolders(order, pause.pause())) {
        if (targets.contains(device.name())
            && enough.stream()
                .noneMatch(
                    one ->
                        one.includes(pause)
                            && seen.contains(new Seen(device.serial(), one.id())))) {
          return Optional.of(
              "%s has not confirmed the pause of %s: if this lasts, upgrade the coordinator, or resume as 'countersign status' says"
                  .formatted(device.name(), pause.pause().target()));
        }
      }
    }
    return Optional.empty();
  }
}
