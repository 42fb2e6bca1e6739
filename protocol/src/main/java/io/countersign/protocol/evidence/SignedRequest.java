package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;

/**
 * A signing request with its JWS. An instance from {@link #verified} has a valid signature from a
 * registered requester, its linked person or a service, or from a coordinator if it declares an
 * {@link AutomaticRecord}.
 *
 * @param jws the signed text, kept byte for byte
 * @param request the parsed payload
 * @param id SHA-256 of the payload, 32 bytes
 */
public record SignedRequest(Jws jws, SigningRequest request, Octets id) {
  public static final int MAX_CHARS = 8 * 1024;

  /** The tolerated clock skew between parties. */
  public static final long CLOCK_SKEW_SECONDS = 120;

  /** A cache of recently parsed requests, not verified. */
  private static final Memo<String, SignedRequest> READ = new Memo<>(127, SignedRequest::read);

  /** A cache of signature checks. The requester's registration is still checked on every call. */
  private static final Memo<Claim, SignedRequest> VERIFIED = new Memo<>(127, Claim::verify);

  /** A request and the requester who supposedly signed it: the cache key. */
  private record Claim(SignedRequest read, Ring.Party requester) {
    SignedRequest verify() {
      read.jws().verify("ES256", requester.serial(), requester::verify, "request:signature");
      return read;
    }

    /** Hashing every field would cost a good part of a signature check. */
    @Override
    public int hashCode() {
      return read.jws().text().hashCode();
    }
  }

  /** Signs a request as the given requester. */
  public static SignedRequest sign(SigningRequest request, String serial, Jws.Signer identity) {
    Jws jws = Jws.sign("ES256", SigningRequest.TYPE, serial, Json.write(request), identity);
    return new SignedRequest(jws, request, jws.payloadSha256());
  }

  /**
   * Parses a request and verifies its signature.
   *
   * @throws EvidenceException {@code jws} or {@code request} if it is malformed; {@code
   *     request:requester} if the requester is not registered; {@code request:signature} if the
   *     signature is invalid
   */
  public static SignedRequest verified(String text, Ring ring) {
    SignedRequest read = READ.of(text);
    if (JobRequests.applies(read, ring)) {
      JobRequests.verify(read, ring);
      return read;
    }
    if (CardRequests.isSignedByCard(read.jws())) {
      CardRequests.verify(read, ring);
      return read;
    }
    SigningRequest request = read.request();
    Ring.Party requester =
        ring.party(request.requester())
            .filter(p -> p.role().submitsRequests() || AutomaticRecord.isDeclared(ring, request))
            .orElseThrow(() ->
                new EvidenceException(
                    "request:requester",
                    "'" + request.requester() + "' is not a registered requester"));
    return VERIFIED.of(new Claim(read, requester));
  }

  /**
   * @throws EvidenceException {@code request:revoked} if the requester was revoked since; {@code
   *     request:rights} if it may not use the key
   */
  public void requireRequesterIn(Ring ring) {
    if (ring.revokes(request.requester())) {
      throw new EvidenceException(
          "request:revoked", "the requester " + request.requester() + " is revoked");
    }
    if (JobRequests.isSignedByJob(jws)) {
      JobRequests.verify(this, ring);
    }
    if (!RequesterRights.allow(ring.policy(), request)) {
      throw new EvidenceException(
          "request:rights",
          "the requester %s may not use key %s: ask for the right with 'countersign member rights'"
              .formatted(request.requester(), request.key()));
    }
  }

  /** Parses a previously verified request without verifying it again. */
  public static SigningRequest again(String text) {
    return READ.of(text).request();
  }

  private static SignedRequest read(String text) {
    Jws jws = JobRequests.parse(text);
    SigningRequest request =
        Json.read("request", jws.payload().toByteArray(), SigningRequest.class);
    return new SignedRequest(jws, request, jws.payloadSha256());
  }

  /**
   * Requires that the request is valid at this time. Clock skew is tolerated only at the start.
   *
   * @throws EvidenceException {@code request:not-yet} or {@code request:expired}
   */
  public void requireValidAt(Instant now) {
    long seconds = now.getEpochSecond();
    if (seconds < request.notBefore() - CLOCK_SKEW_SECONDS) {
      throw new EvidenceException(
          "request:not-yet",
          "valid from %s, but this machine's clock says %s: the requester's clock is %d s ahead of it;"
                  .formatted(
                      Instant.ofEpochSecond(request.notBefore()),
                      Instant.ofEpochSecond(seconds),
                      request.notBefore() - seconds)
              + " set the clock that is wrong and ask again");
    }
    if (seconds > request.notAfter()) {
      throw new EvidenceException(
          "request:expired",
          "was valid until %s, and this machine's clock says %s: ask again, or set the clock that is wrong"
              .formatted(
                  Instant.ofEpochSecond(request.notAfter()), Instant.ofEpochSecond(seconds)));
    }
  }

  /**
   * Requires that enclosed content is the request's document.
   *
   * @throws EvidenceException {@code request:digest} if its length or hash differs
   */
  public void requireContent(byte[] content) {
    request.requireContent(content);
  }
}
