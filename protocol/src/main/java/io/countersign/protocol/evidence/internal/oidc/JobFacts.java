package io.countersign.protocol.evidence.internal.oidc;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.SignedRequest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads and describes the CI job behind a request. */
public final class JobFacts {
  /** The label of a fact in which the jobs of one run can differ. */
  public static final String REUSABLE_WORKFLOW = "reusable-workflow";

  private JobFacts() {}

  /** Reads any request, and verifies nothing. */
  public static SignedRequest unverified(String text) {
    Jws jws = JobRequests.parse(text);
    return new SignedRequest(jws, SignedRequest.again(text), jws.payloadSha256());
  }

  /**
   * Returns repository, branch, commit and more of a verified, bound request; otherwise nothing.
   */
  public static Map<String, String> facts(SignedRequest signed) {
    return claims(signed).map(TokenClaims::facts).orElse(Map.of());
  }

  /** Returns the token's claims of a verified, bound request; otherwise nothing. */
  public static Optional<TokenClaims> claims(SignedRequest signed) {
    return Optional.of(signed.jws())
        .filter(JobRequests::isSignedByJob)
        .map(jws -> JobRequests.signer(signed))
        .filter(JobRequests.Signer::bound)
        .map(signer -> signer.job().claims());
  }

  /** Returns {@link #facts} as one line. */
  public static String line(Map<String, String> facts) {
    return facts.entrySet().stream()
        .map(fact -> fact.getKey() + " " + fact.getValue())
        .collect(Collectors.joining(", "));
  }
}
