package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the requests that may be signed during a {@link Pause}, because recovery from an
 * incident needs them. An ordinary request is {@link #NONE}. See {@link Pause#stops}.
 */
public enum Repair {
  NONE,
  /** A record, a key's revision or consent, a member's certificate, or an unlocking. */
  ADMINISTRATION,
  /**
   * A CRL, an OCSP response or an OpenPGP revocation; or a batch or grant of only CRLs and OCSP
   * responses.
   */
  REVOCATION;

  /**
   * Classifies a request that has passed {@code SigningRule}, which ties its purpose to its
   * content.
   *
   * @param content null if it is not at hand; a document, batch or grant is then no repair
   */
  public static Repair of(Ring ring, SigningRequest request, @Nullable Octets content) {
    return switch (RequestKind.of(request)) {
      case ADMIN, UNLOCK -> ADMINISTRATION;
      case X509 -> MemberCertificate.isRequested(request) ? ADMINISTRATION : NONE;
      case CRL, OCSP -> REVOCATION;
      case DOCUMENT ->
          content != null && KeyRevocations.isOne(ring, request, content) ? REVOCATION : NONE;
      case GRANT ->
          content == null
              ? NONE
              : ofAll(
                  Json.read(Grant.PURPOSE, content.toByteArray(), Grant.class).purposes().stream());
      case BATCH ->
          content == null
              ? NONE
              : ofAll(
                  Json.read(Batch.PURPOSE, content.toByteArray(), Batch.class).entries().stream()
                      .map(Batch.Entry::purpose));
      case CSR, CMS, JWS, TIMESTAMP, SSH, LICENCE, SLICE, UNWRAP, UNKNOWN -> NONE;
    };
  }

  private static Repair ofAll(Stream<String> purposes) {
    return purposes
            .map(RequestKind::of)
            .allMatch(kind -> kind == RequestKind.CRL || kind == RequestKind.OCSP)
        ? REVOCATION
        : NONE;
  }
}
