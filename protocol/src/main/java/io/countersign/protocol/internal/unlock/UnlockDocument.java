package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a request of purpose {@code unlock}. Such a request is approved and never signed.
 * Each device that it names opens its share once its own agents have approved and answered.
 *
 * @param v version, 1
 * @param ring hash of the ring's record 0, hex
 * @param devices names of the devices to unlock
 * @param order the resharing for which alone the shares open: its id, or the hash of the record
 *     that orders it, in hex; empty to arm a key
 */
@ReadsUpTo(UnlockDocument.VERSION)
public record UnlockDocument(int v, String ring, String key, List<String> devices, String order) {
  public static final String PURPOSE = Purposes.UNLOCK;
  public static final int VERSION = 1;

  private static final String CHECK = "unlock:document";
  private static final int MAX_BYTES = 32 * 1024;

  public UnlockDocument {
    devices = List.copyOf(devices);
    Name.require("key", key);
    devices.forEach(device -> Name.require("device", device));
    if (devices.isEmpty() || !ring.matches("[0-9a-f]{64}") || !order.matches("([0-9a-f]{64})?")) {
      throw new EvidenceException(CHECK, "it needs a ring, a device, and an order's id or none");
    }
  }

  /** Creates the document for some devices of a key. */
  public static UnlockDocument of(Ring ring, String key, List<String> devices, String order) {
    return new UnlockDocument(VERSION, ring.genesis().hex(), key, devices, order);
  }

  /** Returns true for a request of purpose {@code unlock}. */
  public static boolean isRequested(SigningRequest request) {
    return RequestKind.of(request) == RequestKind.UNLOCK;
  }

  /** Returns true if the answers of a request's approvers may open a locked share of its key. */
  public static boolean takesAnswers(Ring ring, SigningRequest request) {
    return isRequested(request)
        || !(RequestKind.of(request) == RequestKind.GRANT
            || ring.policy().custody().unlock(request.key()).equals(Custody.Storage.ARMING));
  }

  /**
   * Reads the content of an unlock request.
   *
   * @throws EvidenceException {@code request:digest}, {@code unlock:document}
   */
  public static UnlockDocument read(SigningRequest request, @Nullable Octets content) {
    if (content == null || content.length() > MAX_BYTES) {
      throw new EvidenceException(CHECK, "an unlock request needs its content, of at most 32 KiB");
    }
    request.requireContent(content.toByteArray());
    UnlockDocument document = Json.read(CHECK, content.toByteArray(), UnlockDocument.class);
    if (!isRequested(request) || !document.key().equals(request.key())) {
      throw new EvidenceException(CHECK, "the request must have purpose unlock and name its key");
    }
    return document;
  }

  /** Returns true if the shares open only for a resharing or changed cards, and are not armed. */
  public boolean opensBriefly(Ring current) {
    String mode = current.policy().custody().unlock(key);
    return mode.equals(Custody.Storage.REQUEST)
        || (mode.equals(Custody.Storage.ARMING)
            && !order.isEmpty()
            && Feature.ONE_ROUND_REFRESH.in(current.formatVersion()));
  }

  /** Returns the content for the request. */
  public Octets encode() {
    return Octets.of(Json.write(this));
  }
}
