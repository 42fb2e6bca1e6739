package io.countersign.agent.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.agent.internal.factor.Sessions;
import io.countersign.agent.internal.factor.Throttle;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Hands out a bundle after a second factor, and keeps the sessions (W3). A name without an account
 * is treated as an account without factors.
 */
final class SignIn {
  private static final Duration PROOF_TIME = Duration.ofMinutes(5);
  private static final Duration IDLE_TIME = Duration.ofMinutes(30);
  private static final Duration LIFETIME = Duration.ofHours(12);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private record Session(String name, String serial, boolean proven) {}

  private final KeyStoreService.Parts parts;
  private final Accounts accounts;
  private final SecondFactors factors;
  private final Sessions<Session> sessions = new Sessions<>();

  /** The failures that are not yet logged, by name. All unknown names share the empty one. */
  private final Map<String, Long> failures = new TreeMap<>();

  private Instant nextReport = Instant.MIN;

  SignIn(KeyStoreService.Parts parts, Accounts accounts, SecondFactors factors) {
    this.parts = parts;
    this.accounts = accounts;
    this.factors = factors;
  }

  Calls.Challenge challenge(String name) {
    return factors.challenge(
        name, accounts.find(name).map(Account::factors).orElse(Account.Factors.NONE));
  }

  Calls.SignedIn signIn(Calls.Attempt attempt, String source) {
    Account used = authenticate(attempt, source);
    Optional<Refusal> objection = accounts.objection(used);
    String detail = attempt.factor().kind() + " from " + source;
    Account account =
        accounts.save(
            used,
            objection.isPresent() ? ConsoleHistory.Kind.REFUSED : ConsoleHistory.Kind.SIGNED_IN,
            detail);
    if (objection.isPresent()) {
      throw objection.get();
    }
    String token = RandomTokens.fresh();
    sessions.put(
        token,
        account.name(),
        new Session(account.name(), account.key().serial(), false),
        PROOF_TIME,
        PROOF_TIME,
        parts.clock().instant());
    return new Calls.SignedIn(token, account.key().bundle());
  }

  /**
   * Only codes are throttled, since a passkey cannot be guessed. An address from which the person
   * has signed in has a count of its own, so that guesses from elsewhere do not keep them out.
   */
  private Account authenticate(Calls.Attempt attempt, String source) {
    Optional<Account> account = accounts.find(attempt.name());
    Account.Factors stored = account.map(Account::factors).orElse(Account.Factors.NONE);
    byte[] here = factors.subject(attempt.name(), source);
    byte[] anywhere = factors.subject(attempt.name(), "");
    boolean familiar = stored.sources().contains(RandomTokens.encode(here));
    Throttle throttle = parts.folder().throttle(familiar ? "addresses" : "names");
    byte[] subject = familiar ? here : anywhere;
    long wait = attempt.factor().isTotp() ? throttle.admit(subject, parts.clock().instant()) : 0;
    if (wait > 0) {
      throw new Refusal(
          Refusal.Code.THROTTLED,
          "Too many wrong codes for this name. Try again in %s, or use a passkey."
              .formatted(wait < 120 ? wait + " s" : (wait + 59) / 60 + " minutes"),
          wait);
    }
    Optional<Account.Factors> used = factors.verify(attempt, stored);
    if (used.isEmpty() || account.isEmpty()) {
      failures.merge(account.map(Account::name).orElse(""), 1L, Long::sum);
      throw new Refusal(
          Refusal.Code.SIGN_IN,
          "The name or the second factor is wrong. A code works only once: if you have just used it, wait for the next.");
    }
    throttle.succeeded(subject);
    return account.get().with(used.get().seenAt(RandomTokens.encode(here)));
  }

  /** Completes a sign-in with a signature of the key that the page has opened. */
  Account prove(Calls.Proof proof) {
    Account account = requireSignature("prove", proof, account(proof.session(), false));
    sessions.put(
        proof.session(),
        account.name(),
        new Session(account.name(), account.key().serial(), true),
        LIFETIME,
        IDLE_TIME,
        parts.clock().instant());
    return account;
  }

  /** Returns the account of a proven session. */
  Account account(String token) {
    return account(token, true);
  }

  private Account account(String token, boolean proven) {
    Account account =
        sessions
            .use(token, parts.clock().instant())
            .filter(session -> session.proven() == proven)
            .flatMap(session ->
                accounts
                    .find(session.name())
                    .filter(found -> found.key().serial().equals(session.serial())))
            .orElseThrow(
                () -> new Refusal(Refusal.Code.SESSION, "Your session has ended. Sign in again."));
    Optional<Refusal> objection = accounts.objection(account);
    if (objection.isPresent()) {
      throw objection.get();
    }
    return account;
  }

  /** Returns the account of a proven session whose current key has signed a call (W5). */
  Account signer(String operation, Calls.Signed call) {
    return requireSignature(operation, call, account(call.session()));
  }

  private Account requireSignature(String operation, Calls.Signed call, Account account) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "countersign/console/" + operation,
                parts.ring().genesis().hex(),
                parts.node(),
                account.name(),
                call.session()));
    lines.addAll(call.lines());
    if (!RecordKeys.verifyRs256(
        account.key().publicKey(),
        String.join("\n", lines).getBytes(UTF_8),
        RandomTokens.decode(call.signature()))) {
      throw new Refusal(
          Refusal.Code.SIGNATURE, "Your current key did not sign this call. Sign in again.");
    }
    return account;
  }

  void signOut(String token) {
    sessions.end(token);
  }

  void endOthers(Account account, String token) {
    sessions.endOthers(account.name(), token);
  }

  /**
   * Logs failures at most once a minute and outside their calls, so that they neither fill the log
   * nor time a name.
   */
  void reportFailures() {
    Instant now = parts.clock().instant();
    if (!failures.isEmpty() && !now.isBefore(nextReport)) {
      failures.forEach((name, count) ->
          accounts.audit(
              LogEntry.of("console-sign-in-failed", Map.of("agent", name, "count", count))));
      failures.clear();
      nextReport = now.plus(REPORT_INTERVAL);
    }
  }
}
