package io.countersign.protocol.evidence.internal.oidc;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * Binds a signing request to a CI job's credential, and signs it with the job's key. {@link
 * JobRequests} verifies the result.
 */
public final class JobBinding {
  private JobBinding() {}

  /** Returns the request with the nonce that binds it to a credential. */
  public static SigningRequest bound(SigningRequest request, JobCredential job) {
    return bound(request, job, request.notBefore());
  }

  /**
   * Returns the request bound to the credential, with its validity moved to begin at {@code start},
   * in epoch seconds.
   */
  public static SigningRequest bound(SigningRequest request, JobCredential job, long start) {
    byte[] blank = Json.write(with(request, start, "0".repeat(JobRequests.NONCE_DIGITS)));
    return with(
        request,
        start,
        Octets.of(job.after(blank)).sha256().hex().substring(0, JobRequests.NONCE_DIGITS));
  }

  private static SigningRequest with(SigningRequest r, long start, String nonce) {
    return new SigningRequest(
        r.v(),
        r.key(),
        r.purpose(),
        r.alg(),
        r.mode(),
        r.digest(),
        r.size(),
        r.name(),
        r.form(),
        r.requester(),
        start,
        start + r.notAfter() - r.notBefore(),
        nonce,
        r.note(),
        r.loseKeys(),
        r.subject(),
        r.seal());
  }

  public static SignedRequest sign(SigningRequest request, JobCredential job, Jws.Signer key) {
    Jws jws = job.sign(SigningRequest.TYPE, request, key);
    return new SignedRequest(jws, request, jws.payloadSha256());
  }
}
