package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.internal.unlock.CapsuleKey;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;

/**
 * A secret that a ring unwraps for one requester. Anyone can make one with the public key, so it
 * does not identify its maker: whoever stores it must authenticate it.
 *
 * @param key a key of purpose {@code unwrap}
 * @param what names the secret for approvers, such as "the root key of domain live"
 * @param blob the secret, encrypted with the key in the capsule
 */
@ReadsUpTo(WrappedSecret.VERSION)
public record WrappedSecret(
    int v, String key, String requester, String what, Octets capsule, Octets proof, Octets blob)
    implements RingSecret {
  static final int VERSION = 1;

  public WrappedSecret {
    UnwrapDocument.require(v == VERSION, "version " + v + ", this program knows " + VERSION);
    Name.require("key", key);
    Name.require("requester", requester);
    UnwrapDocument.requireWhat(what);
  }

  /**
   * Wraps a secret, which the caller wipes. It needs no device.
   *
   * @throws EvidenceException {@code unwrap:key} unless the ring has such a key of purpose {@code
   *     unwrap}; {@code unwrap:document} if {@code what} cannot be part of a request's name
   */
  public static WrappedSecret wrap(
      Ring ring, String key, String requester, String what, byte[] secret, SecureRandom random) {
    Octets label = UnwrapDocument.label(key, requester, what);
    Ring.KeySet keySet = keyIn(ring, key);
    try (Capsule.Drawn drawn = Capsule.draw(keySet.modulus(), label, random);
        CapsuleKey inner = inner(drawn.capsule().value(), label, drawn.root())) {
      Capsule made = drawn.capsule();
      return new WrappedSecret(
          VERSION, key, requester, what, made.value(), made.proof(), inner.seal(secret));
    }
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws EvidenceException {@code unwrap:document}
   */
  public static WrappedSecret decode(byte[] json) {
    return Json.read(UnwrapDocument.CHECK, json, WrappedSecret.class);
  }

  public byte[] encode() {
    return Json.write(this);
  }

  /**
   * Returns the key that unwraps this secret.
   *
   * @throws EvidenceException {@code unwrap:key}
   */
  @Override
  public Ring.KeySet keyIn(Ring ring) {
    return keyIn(ring, key);
  }

  static Ring.KeySet keyIn(Ring ring, String name) {
    return ring.key(name)
        .filter(found -> !found.deleted() && found.record().unwraps())
        .orElseThrow(() ->
            new EvidenceException(
                "unwrap:key",
                "ring %s has no key '%s' of purpose unwrap: see 'countersign status'"
                    .formatted(ring.name(), Name.printable(name))));
  }

  @Override
  public UnwrapDocument document(Octets recipient, List<String> without) {
    return new UnwrapDocument(UnwrapDocument.VERSION, what, capsule, proof, recipient, without);
  }

  /**
   * Decrypts the secret, which the caller wipes.
   *
   * @param root the content of the capsule, which is wiped
   * @throws EvidenceException {@code unwrap:blob}
   */
  @Override
  public byte[] open(byte[] root) {
    try (CapsuleKey inner = inner(capsule, UnwrapDocument.label(key, requester, what), root)) {
      return inner
          .open(blob)
          .orElseThrow(() ->
              new EvidenceException(
                  "unwrap:blob",
                  "the stored copy of " + what + " is damaged: restore it from a backup"));
    } finally {
      Arrays.fill(root, (byte) 0);
    }
  }

  private static CapsuleKey inner(Octets capsule, Octets label, byte[] root) {
    return new CapsuleKey(capsule, label, root, Octets.EMPTY);
  }
}
