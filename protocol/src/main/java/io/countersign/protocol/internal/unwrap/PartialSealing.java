package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.Arrays;
import java.util.Map;

/** A device's part in making {@link SealedPartials}. */
public final class PartialSealing {
  private PartialSealing() {}

  /** Seals an RSA device's value and its proof to the requester's key. */
  public static Octets seal(
      Octets recipient,
      PublicRecord record,
      HeaderHash header,
      PartialSignature partial,
      ProofOfCorrectness proof) {
    return seal(
        recipient, header, partial.device(), joined(partial.encode(record), proof.encode(record)));
  }

  /** Seals a device's part to the requester's key, and wipes the array. */
  public static Octets seal(Octets recipient, HeaderHash header, int device, byte[] plain) {
    try {
      SealedBox box = SealedBox.seal(recipient, context(header, device), plain);
      return Octets.of(joined(box.ephemeral(), box.sealed()));
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /**
   * Returns the bytes that a device signs for its sealed part. For an Ed25519 key they cover all
   * nonce commitments, so that nobody can blame a device by showing its part beside others.
   *
   * @param commitments by device; for an RSA key none, or all empty
   */
  public static Octets signed(
      HeaderHash header, int device, Map<Integer, Octets> commitments, Octets sealed) {
    return commitments.values().stream().allMatch(one -> one.length() == 0)
        ? named(header, device).octets(sealed).toOctets()
        : Contributions.frostPartial(header, device, commitments, sealed);
  }

  static Octets context(HeaderHash header, int device) {
    return named(header, device).toOctets();
  }

  private static Enc named(HeaderHash header, int device) {
    return new Enc().text("countersign/sealed-partial").octets(header.octets()).number(device);
  }

  private static byte[] joined(Octets first, Octets second) {
    byte[] both = Arrays.copyOf(first.toByteArray(), first.length() + second.length());
    second.asBuffer().get(both, first.length(), second.length());
    return both;
  }
}
