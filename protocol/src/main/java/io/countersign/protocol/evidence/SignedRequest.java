package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;

/**
 * A request together with the octets that its requester signed. An instance made by {@link
 * #verified} has a good signature of a registered requester.
 *
 * @param jws the requester's signature, kept octet for octet
 * @param request what it says
 * @param id SHA-256 of the payload octets (A1), 32 octets
 */
public record SignedRequest(Jws jws, SigningRequest request, Octets id) {
  public static final int MAX_CHARS = 8 * 1024;

  /** Clocks of parties may differ by this much. */
  public static final long CLOCK_SKEW_SECONDS = 120;

  /** Of the requests at work; nothing in it is verified. */
  private static final Memo<String, SignedRequest> READ = new Memo<>(127, SignedRequest::read);

  /** Whether a key signed a request never changes; whether that key counts is asked each time. */
  private static final Memo<Claim, SignedRequest> VERIFIED = new Memo<>(127, Claim::verify);

  /** That a requester signed this text. */
  private record Claim(SignedRequest read, Ring.Party requester) {
    SignedRequest verify() {
      read.jws().verify("ES256", requester.serial(), requester::verify, "request:signature");
      return read;
    }
  }

  /** Signs a request as the given requester. */
  public static SignedRequest sign(SigningRequest request, String serial, Jws.Signer identity) {
    Jws jws = Jws.sign("ES256", SigningRequest.TYPE, serial, Json.write(request), identity);
    return new SignedRequest(jws, request, jws.payloadSha256());
  }

  /**
   * Parses and verifies.
   *
   * @throws EvidenceException {@code jws}, {@code request} if it cannot be read; {@code
   *     request:requester} if the requester is not registered in the ring's record; {@code
   *     request:signature} if the signature is not his
   */
  public static SignedRequest verified(String text, Ring ring) {
    SignedRequest read = READ.of(text);
    SigningRequest request = read.request();
    Ring.Party requester =
        ring.party(request.requester())
            .filter(p -> p.role() == Role.REQUESTER)
            .orElseThrow(
                () ->
                    new EvidenceException(
                        "request:requester",
                        "'" + request.requester() + "' is not a registered requester"));
    return VERIFIED.of(new Claim(read, requester));
  }

  /**
   * @throws EvidenceException {@code request:revoked} if the requester was revoked since
   */
  public void requireRequesterIn(Ring ring) {
    if (ring.revokes(request.requester())) {
      throw new EvidenceException(
          "request:revoked", "the requester " + request.requester() + " is revoked");
    }
  }

  /** What a request asks for that was verified before. */
  public static SigningRequest again(String text) {
    return READ.of(text).request();
  }

  private static SignedRequest read(String text) {
    Jws jws = Jws.parse(text, SigningRequest.TYPE, MAX_CHARS);
    SigningRequest request =
        Json.read("request", jws.payload().toByteArray(), SigningRequest.class);
    return new SignedRequest(jws, request, jws.payloadSha256());
  }

  private static Octets digest(SignatureAlgorithm algorithm, byte[] content) {
    try {
      return Octets.of(MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm.hashAlgorithm(), e);
    }
  }

  /**
   * @throws EvidenceException {@code request:not-yet} or {@code request:expired} outside the
   *     validity, skew allowed at the start only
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
   * Checks that content, where the request says that it travels with it, is the document of the
   * request.
   *
   * @throws EvidenceException {@code request:digest} if length or hash differ
   */
  public void requireContent(byte[] content) {
    if (content.length != request.size()
        || !digest(request.algorithm(), content).equals(request.dochash())) {
      throw new EvidenceException(
          "request:digest",
          "the content ("
              + content.length
              + " octets) is not the document of the request ("
              + request.size()
              + " octets, digest "
              + request.digest()
              + ")");
    }
  }
}
