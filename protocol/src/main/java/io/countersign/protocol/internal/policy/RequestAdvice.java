package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.util.Optional;
import java.util.OptionalInt;

/** Tells a client how to ask a key for a signature, so that {@link SigningRule} allows it. */
public final class RequestAdvice {
  private RequestAdvice() {}

  /**
   * Returns the purpose to request for a document: its type if the key has that purpose, else the
   * key's first.
   */
  public static String purposeFor(KeyRecord key, Optional<Octets> content) {
    Purposes purposes = key.purposes();
    String first = purposes.names().get(0);
    if (purposes.names().size() == 1) {
      return first;
    }
    return content
        .map(bytes -> ContentKind.of(bytes.toByteArray()).purpose())
        .filter(purposes::contains)
        .orElse(first);
  }

  /**
   * Returns the size of the largest file that a key signs as it is, so that a client need not read
   * a larger one; empty if it signs a file's digest.
   */
  public static OptionalInt sizeLimit(KeyRecord key) {
    if (KeyType.of(key).signsDigest()
        && key.signsAnything()
        && RequestKind.of(purposeFor(key, Optional.empty())) == RequestKind.DOCUMENT) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(
        SigningRule.hasPurpose(key, ContentKind.CRL.purpose())
            ? LargeContent.MAX_BYTES
            : Wire.MAX_CONTENT);
  }

  /** Returns the reason why a key refuses a file over its {@link #sizeLimit}. */
  public static String tooLarge(KeyRecord key) {
    return KeyType.of(key).signsDigest()
        ? SigningRule.needsContent(key, purposeFor(key, Optional.empty()), /* large= */ true)
        : SigningRule.needsMessage(key.name());
  }
}
