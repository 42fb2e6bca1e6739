package io.countersign.protocol.internal.node;

import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Sends a device the list of a batch once, and not with each of up to 1,000 entries. The device's
 * {@link BatchListReceiver} puts it back, or says that it no longer has it. Not thread-safe.
 */
public final class BatchListSender {

  /** For each device, the requests of the batches whose lists it should have, latest last. */
  private final Map<String, Set<String>> sent = new HashMap<>();

  /** Returns the message to send: without its list, if the recipient should have that. */
  public WireMessage shortened(String to, WireMessage message) {
    if (!(message instanceof DeviceProtocol.PrepareUse entry)
        || entry.use().content().length() <= BatchListReceiver.SHORT_BYTES) {
      return message;
    }
    Use use = entry.use();
    Set<String> batches = sent.computeIfAbsent(to, device -> new LinkedHashSet<>());
    boolean known = batches.remove(use.parent());
    batches.add(use.parent());
    if (batches.size() > BatchListReceiver.KEPT) {
      batches.remove(batches.iterator().next());
    }
    return known
        ? new DeviceProtocol.PrepareUse(
            entry.prepare(), new Use(use.parent(), Octets.EMPTY, use.slot()))
        : message;
  }

  /** Notes a reply. A device that lacks a list, as after a restart, is sent its lists again. */
  public void received(String from, WireMessage reply) {
    if (reply instanceof DeviceProtocol.Refused refused
        && refused.refusal().check().equals(BatchListReceiver.LACKING)) {
      sent.remove(from);
    }
  }
}
