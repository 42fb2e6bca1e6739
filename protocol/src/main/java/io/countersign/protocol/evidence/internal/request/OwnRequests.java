package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.SigningRequest;

/**
 * Recognizes a request that claims to be a key's own CSR, or a signature over an OpenPGP key.
 * Neither is made from a file, so nobody has a copy to compare.
 */
public final class OwnRequests {
  /** The start of the name of a CSR's request. */
  public static final String CSR_NAME = "certificate request of ";

  private OwnRequests() {}

  /** Returns true if the request claims to be either. The claim is not checked here. */
  public static boolean isClaimed(SigningRequest request) {
    return isCsr(request)
        || (RequestKind.of(request) == RequestKind.DOCUMENT && KeySignatures.isDeclared(request));
  }

  /** Returns true if the request claims to be a CSR. */
  public static boolean isCsr(SigningRequest request) {
    RequestKind kind = RequestKind.of(request);
    return kind == RequestKind.CSR
        || (kind == RequestKind.DOCUMENT
            && request.subject() == null
            && request.name().startsWith(CSR_NAME));
  }
}
