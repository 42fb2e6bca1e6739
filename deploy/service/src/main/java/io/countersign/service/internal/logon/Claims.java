package io.countersign.service.internal.logon;

import io.countersign.service.internal.policy.Caller;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The content of a token. Times are seconds since the epoch.
 *
 * @param sid the session, which renewals keep
 * @param jti this token
 * @param iss the issuing node
 * @param aud the domain
 * @param policy the serial of the policy at issue. Calls are decided by the policy in force.
 * @param logon the start of the session
 * @param longest the token lifetime at logon, which no token of the session exceeds
 * @param bound the client's address, or the hash of its certificate
 * @param proofs true if each call needs a proof against replay
 */
record Claims(
    String sid,
    String jti,
    String iss,
    String aud,
    String sub,
    List<String> groups,
    int factors,
    long policy,
    long logon,
    long iat,
    long exp,
    long longest,
    String bound,
    boolean proofs) {
  Session session() {
    return new Session(
        sid, new Caller(sub, Set.copyOf(groups), factors), Instant.ofEpochSecond(exp));
  }

  /** Returns the start of the last third of the token's life. */
  Instant renewAfter() {
    return Instant.ofEpochSecond(exp - (exp - iat) / 3);
  }
}
