package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.SigningModes;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.Wire;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Applies to each entry of a {@link Slice} the rules that it would meet alone. */
public final class SliceRule {
  private SliceRule() {}

  /**
   * Returns the entries of an order that fits its batch, if the key may sign them all.
   *
   * @throws EvidenceException {@code mandate:entry}, {@code request:digest}, and those of {@link
   *     LimitRule} and {@link BatchRule}
   */
  public static Slice require(
      Ring ring, Ring.KeySet key, SignedRequest order, Mandate batch, Octets content, Instant now) {
    order.requireContent(content.toByteArray());
    Slice slice = Slice.of(batch, order.request());
    if (content.length() > Wire.MAX_CONTENT
        || String.join("", slice.lines()).length() > Slice.MAX_LOGGED) {
      throw new EvidenceException("mandate:entry", "the slice is too large: make smaller ones");
    }
    List<Optional<Octets>> documents = slice.documents(content);
    int first = Slice.first(order.request());
    for (int i = 0; i < documents.size(); i++) {
      SigningRequest entry = slice.entries().get(i);
      Octets document = documents.get(i).orElse(null);
      Optional<String> objection =
          takes(key, entry) && isParallel(key, order.request())
              ? SigningRule.checkRequest(key, entry, document).map(SigningRule.Violation::detail)
              : Optional.of("a slice has only files that are signed in parallel mode");
      if (objection.isPresent()) {
        throw new EvidenceException("mandate:entry", entry.name() + ": " + objection.get());
      }
      LimitRule.require(ring, key, entry, document, now);
      BatchRule.require(batch, first + i, documents.get(i));
    }
    return slice;
  }

  /**
   * Returns true if an entry may be in a slice. Certificates and CRLs may not, since they have
   * checks of their own, and in serial mode the devices pass on only one value.
   */
  public static boolean takes(Ring.KeySet key, SigningRequest entry) {
    return RequestKind.of(entry).signsFiles() && isParallel(key, entry);
  }

  private static boolean isParallel(Ring.KeySet key, SigningRequest request) {
    return SigningModes.choose(key, request).equals(Optional.of(SigningMode.PARALLEL));
  }
}
