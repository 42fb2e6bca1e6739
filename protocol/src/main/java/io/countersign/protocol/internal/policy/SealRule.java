package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.List;
import java.util.Optional;

/**
 * Requires a {@link Seal} on the revocation of a whole OpenPGP key, and refuses one on any other
 * document. Whoever reads an unsealed revocation in its evidence could publish it. Any other sealed
 * signature would be missing from the evidence, where auditors look for it.
 */
public final class SealRule {
  /** The signature type that revokes a whole key (RFC 9580, section 5.2.1). */
  private static final int KEY_REVOCATION = 0x20;

  private SealRule() {}

  /**
   * Returns true if a key's devices can seal a signature. They cannot in serial mode, where each
   * needs the result of the one before it.
   */
  public static boolean canSeal(KeyRecord key, SignatureAlgorithm algorithm) {
    return key.algorithms()
        .getOrDefault(SigningMode.PARALLEL.label(), List.of())
        .contains(algorithm.label());
  }

  /** Returns why a request for this document must not be signed as it is. */
  static Optional<String> objection(KeyRecord key, SigningRequest request, Octets content) {
    boolean needsSeal = revokesKey(request, content) && canSeal(key, request.algorithm());
    if (needsSeal == request.hasSeal()) {
      return Optional.empty();
    }
    return Optional.of(
        needsSeal
            ? "the revocation of a whole OpenPGP key must be a sealed request of its own, or its evidence would reveal it: use 'countersign key openpgp revoke' of release 0.9.0 or later"
            : "only the revocation of a whole OpenPGP key may be sealed: ask without the seal");
  }

  private static boolean revokesKey(SigningRequest request, Octets content) {
    try {
      return OwnStatements.packets(request, content)
          .flatMap(KeySignatures::over)
          .filter(form -> form.type() == KEY_REVOCATION)
          .isPresent();
    } catch (IllegalArgumentException notBase64) {
      return false;
    }
  }
}
