package io.countersign.protocol.evidence.internal.oidc;

import static io.countersign.protocol.evidence.internal.oidc.TokenClaims.require;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A CI job's signed call to a coordinator, which stands in for a client certificate.
 *
 * @param requester empty while the job has not read the records
 * @param target path and query
 * @param at epoch seconds
 */
public record JobCall(
    int v, String coordinator, String requester, String method, String target, long at) {
  /** The header of the signed call. It is repeated, with a piece of the text in each. */
  public static final String HEADER = "Countersign-Job";

  public static final int VERSION = 1;
  private static final String TYPE = "countersign-job-call+jws";
  private static final String CHECK = "oidc:call";
  private static final int PIECE = 4096;

  /** An authenticated job, whose token may have expired. */
  public record Caller(String requester, TokenClaims claims) {
    /** Returns true for a verified request of this job's run that began before its token ended. */
    public boolean owns(SignedRequest signed) {
      return signed.request().requester().equals(requester)
          && JobRequests.isSignedByJob(signed.jws())
          && signed.request().notBefore() < claims.expires()
          && claims.isSameRun(JobRequests.signer(signed).job().claims());
    }
  }

  /** Returns the values of {@link #HEADER}. */
  public List<String> sign(JobCredential job, Jws.Signer key) {
    String text = job.sign(TYPE, this, key).text();
    List<String> pieces = new ArrayList<>();
    for (int from = 0; from < text.length(); from += PIECE) {
      pieces.add(text.substring(from, Math.min(text.length(), from + PIECE)));
    }
    return pieces;
  }

  /**
   * Authenticates the signer of exactly this call.
   *
   * @throws EvidenceException if it is no job of a requester in force
   */
  public static Caller verify(
      String text, Ring ring, String coordinator, String method, String target, Instant now) {
    Jws jws = Jws.parse(text, TYPE, JobRequests.MAX_CHARS);
    JobCall call = Json.read(CHECK, jws.payload().toByteArray(), JobCall.class);
    long second = now.getEpochSecond();
    require(
        call.equals(new JobCall(VERSION, coordinator, call.requester, method, target, call.at)),
        CHECK,
        "the job signed another call");
    require(
        call.at >= second - SignedRequest.CLOCK_SKEW_SECONDS
            && call.at <= second + SignedRequest.CLOCK_SKEW_SECONDS,
        CHECK,
        "the call was not signed just now: check the clocks");
    JobCredential job = JobCredential.signerOf(jws);
    require(
        second <= job.claims().expires() + JobRequests.LONGEST_WAIT.toSeconds(),
        "oidc:expired",
        "the token expired over 30 days ago");
    EvidenceException failure =
        new EvidenceException(
            "oidc:requester",
            "no requester in force trusts this token's issuer: see 'countersign member list'");
    for (AccessPolicy.Requester one : ring.policy().requesters()) {
      OidcIdentity identity = one.oidc();
      if (identity != null
          && identity.issuer().equals(job.claims().text("iss"))
          && !ring.revokes(one.name())
          && (call.requester.isEmpty() || call.requester.equals(one.name()))) {
        try {
          job.verify(identity, ring.genesis());
          return new Caller(one.name(), job.claims());
        } catch (EvidenceException e) {
          failure = e;
        }
      }
    }
    throw failure;
  }
}
