package io.countersign.protocol.evidence.internal.oidc;

import static io.countersign.protocol.evidence.internal.oidc.TokenClaims.require;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The signing requests of CI jobs. A request is <i>bound</i> if its nonce is derived from its
 * {@link JobCredential}, so that its id, and thus each approval, covers the job's claims. Only the
 * entries of a batch, which nobody approves singly, are not.
 */
public final class JobRequests {
  /** The longest request, with room for the proof under an issuer's key of 4096 bits. */
  public static final int MAX_CHARS = 12 * 1024;

  /** How long a request may outlive its token. */
  static final Duration LONGEST_WAIT = Duration.ofDays(30);

  static final int NONCE_DIGITS = 32;
  private static final String START =
      Jws.unsigned("ES256", SigningRequest.TYPE, JobCredential.KEY_ID, new byte[0]).input();

  /** A cache of the checks that depend on nothing but the request. */
  static final Memo<SignedRequest, Signer> SIGNERS = new Memo<>(255, Signer::verify);

  /** A cache of jobs' parsed requests, not verified. Each entry brings its batch's long request. */
  private static final Memo<String, Jws> PARSED =
      new Memo<>(127, text -> Jws.parse(text, SigningRequest.TYPE, MAX_CHARS));

  private JobRequests() {}

  /**
   * The credential whose key signed a request. No ring has judged it.
   *
   * @param credential encoded, because parsed claims can be many times as large
   */
  record Signer(Octets credential, boolean bound) {
    private static Signer verify(SignedRequest signed) {
      JobCredential job = JobCredential.signerOf(signed.jws());
      return new Signer(job.encoded(), isBound(signed, job));
    }

    JobCredential job() {
      return JobCredential.decode(credential);
    }
  }

  static Signer signer(SignedRequest signed) {
    return SIGNERS.of(signed);
  }

  public static Optional<OidcIdentity> identity(AccessPolicy policy, String requester) {
    return policy.requester(requester).map(AccessPolicy.Requester::oidc);
  }

  public static boolean isSignedByJob(Jws jws) {
    return jws.keyId().equals(JobCredential.KEY_ID);
  }

  /** Parses the JWS of any request. Only a job's may exceed {@link SignedRequest#MAX_CHARS}. */
  public static Jws parse(String text) {
    return text.startsWith(START)
        ? PARSED.of(text)
        : Jws.parse(text, SigningRequest.TYPE, SignedRequest.MAX_CHARS);
  }

  /** Returns true if only {@link #verify} can accept this request. */
  public static boolean applies(SignedRequest signed, Ring ring) {
    return isSignedByJob(signed.jws())
        || identity(ring.policy(), signed.request().requester()).isPresent();
  }

  /**
   * Verifies a request against its requester's OIDC identity. The token is judged at the request's
   * start, because approvals may take days.
   *
   * @throws EvidenceException with a check that starts with {@code oidc:}
   */
  public static void verify(SignedRequest signed, Ring ring) {
    SigningRequest request = signed.request();
    Optional<OidcIdentity> identity = identity(ring.policy(), request.requester());
    require(
        identity.isPresent(), "oidc:requester", request.requester() + " is not an OIDC requester");
    require(
        isSignedByJob(signed.jws()),
        "oidc:requester",
        request.requester() + " asks only with an OIDC token");
    Signer signer = signer(signed);
    JobCredential job = signer.job();
    job.verify(identity.orElseThrow(), ring.genesis());
    long expires = job.claims().expires();
    if (signer.bound()) {
      job.claims().requireValidAt(request.notBefore());
    }
    // An entry starts with its batch, which may be before the job that collects it.
    require(
        request.notBefore() < expires,
        "oidc:expired",
        "the token expired before the request began");
    require(
        request.notAfter() <= expires + LONGEST_WAIT.toSeconds(),
        "oidc:validity",
        "a job's request is valid for at most 30 days: shorten --valid-for");
    require(
        !Set.of(Purposes.ADMIN, Grant.PURPOSE).contains(request.purpose())
            && !request.key().equals(RingRecord.SWA)
            && RequestKind.of(request) != RequestKind.UNLOCK
            && RequestKind.of(request) != RequestKind.UNWRAP,
        "oidc:purpose",
        "a job asks only for signatures and batches");
  }

  /**
   * @throws EvidenceException {@code oidc:binding} for a job's request that is not bound
   */
  public static void requireApprovable(SignedRequest signed) {
    require(
        !isSignedByJob(signed.jws()) || signer(signed).bound(),
        "oidc:binding",
        "the request was not made by the job that signed it");
  }

  private static boolean isBound(SignedRequest signed, JobCredential job) {
    String nonce = signed.request().nonce();
    String blank =
        new String(signed.jws().payload().toByteArray(), StandardCharsets.UTF_8)
            .replace(nonce, "0".repeat(NONCE_DIGITS));
    return Octets.of(job.after(blank.getBytes(StandardCharsets.UTF_8)))
        .sha256()
        .hex()
        .startsWith(nonce);
  }
}
