package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/**
 * The field of a {@link SigningRequest} that makes devices encrypt their partial signatures to the
 * requester, so that nobody else can combine them. See "Sealed signatures" in docs/cryptography.md.
 *
 * @param recipient a P-256 key that the requester drew for this request, as SubjectPublicKeyInfo
 * @param without devices that the coordinator must not ask, because they gave a wrong part before
 */
public record Seal(Octets recipient, List<String> without) {
  private static final int MOST_EXCLUDED = 16;

  /**
   * Checks the fields.
   *
   * @throws EvidenceException {@code request} if one is malformed
   */
  public Seal {
    without = List.copyOf(without);
    if (without.size() > MOST_EXCLUDED) {
      throw new EvidenceException(
          "request", "a seal may exclude at most " + MOST_EXCLUDED + " devices");
    }
    without.forEach(device -> Name.require("device", device));
    try {
      var _ = IdentityPublicKey.fromSpki(recipient.toByteArray());
    } catch (IllegalArgumentException notAKey) {
      throw new EvidenceException("request", "the seal's recipient is not a P-256 public key");
    }
  }
}
