package io.countersign.agent.internal.delegation;

import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The latest statement of each delegate on one request.
 *
 * @param notAfter the end of the request, after which the ballot is deleted
 * @param statements compact JWS by delegate
 * @param validFor by delegate, the longest that they let the approval count, in seconds
 * @param approved true once the key has signed an approval
 */
@ReadsUpTo(DelegateStatements.VERSION)
record DelegateStatements(
    int v,
    String request,
    long notAfter,
    Map<String, String> statements,
    Map<String, Long> validFor,
    boolean approved) {
  static final int VERSION = 1;

  static DelegateStatements empty(SignedRequest signed) {
    return new DelegateStatements(
        VERSION, signed.id().hex(), signed.request().notAfter(), Map.of(), Map.of(), false);
  }

  /**
   * Adds a verified statement. A repeated decision changes nothing.
   *
   * @throws EvidenceException if it would undo a refusal or a later statement
   */
  DelegateStatements with(String text, long seconds) {
    Statement said = Statement.read(text);
    String stored = statements.get(said.agent());
    if (stored != null) {
      Statement before = Statement.read(stored);
      if (before.act().equals(said.act()) && said.issued() <= before.issued()) {
        return this;
      }
      if (before.act().equals(Dissent.REFUSE) && !said.act().equals(Dissent.REFUSE)) {
        throw new EvidenceException(
            "delegation:final", said.agent() + " has refused this request, and a refusal is final");
      }
      boolean approves = said.act().equals(Statement.APPROVE);
      if (said.issued() < before.issued() + (approves ? 1 : 0)) {
        throw new EvidenceException(
            "delegation:replay",
            said.agent()
                + " has made a later statement on this request: check the clock, and try again");
      }
    }
    Map<String, String> all = new TreeMap<>(statements);
    all.put(said.agent(), text);
    Map<String, Long> limits = new TreeMap<>(validFor);
    limits.put(said.agent(), seconds);
    return new DelegateStatements(v, request, notAfter, all, limits, approved);
  }

  DelegateStatements without(Predicate<Statement> lapsed) {
    Map<String, String> rest = new TreeMap<>(statements);
    rest.values().removeIf(text -> lapsed.test(Statement.read(text)));
    return new DelegateStatements(v, request, notAfter, rest, validFor, approved);
  }

  /** Returns the last second at which a node may still take the request as valid. */
  long until() {
    return notAfter + SignedRequest.CLOCK_SKEW_SECONDS;
  }

  DelegateStatements asApproved() {
    return new DelegateStatements(v, request, notAfter, statements, validFor, true);
  }

  /** Returns a delegate's statement if it is for this act. */
  Optional<String> statement(String delegate, String act) {
    return Optional.ofNullable(statements.get(delegate))
        .filter(text -> Statement.read(text).act().equals(act));
  }
}
