package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Request;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Authenticates approvers' API calls. The approver's card must have signed this exact call, for
 * this coordinator, with a recent challenge, and each call is accepted once. Challenges are random
 * and kept only in memory, so a restart allows no replay. Thread-safe.
 */
final class AgentCalls {
  /** The header that holds the signed call. */
  static final String HEADER = "Countersign-Call";

  /** The header that holds an administrator's pass: a signed call of {@link #PASS_TARGET}. */
  static final String PASS = "Countersign-Proposer";

  private static final String PASS_TARGET = "/proposer";

  /** A challenge is handed out for this long, and accepted for twice as long. */
  static final Duration CHALLENGE_LIFE = Duration.ofMinutes(1);

  /** Call limit per challenge, divided equally among the agents. */
  private static final int CALLS_MAX = 20_000;

  /** Minimum number of calls per agent and challenge, however many agents there are. */
  private static final int MIN_CALLS_PER_AGENT = 60;

  private static final int CHALLENGE_BYTES = 16;

  private final Callers callers = new Callers(System::nanoTime);
  private final HttpSetup setup;
  private final LongSupplier nanos;
  private final IntSupplier most;
  private final SecureRandom random = new SecureRandom();
  private final CardUses uses;
  private Round current;
  private Round before;

  /** A challenge and, by agent, the nonces already used with it. */
  private record Round(String challenge, long begun, Map<String, Set<String>> nonces) {}

  /**
   * @param nanos a monotonic clock, such as {@link System#nanoTime}
   */
  AgentCalls(HttpSetup setup, LongSupplier nanos, CardUses uses) {
    this(
        setup,
        nanos,
        uses,
        () ->
            Math.max(
                MIN_CALLS_PER_AGENT,
                CALLS_MAX / Math.max(1, setup.ring().record().agents().size())));
  }

  AgentCalls(HttpSetup setup, LongSupplier nanos, CardUses uses, IntSupplier most) {
    this.uses = uses;
    this.setup = setup;
    this.nanos = nanos;
    this.most = most;
    this.before = round();
    this.current = round();
  }

  /** Returns the current challenge: 32 hex digits. */
  synchronized String challenge() {
    rotate();
    return current.challenge();
  }

  /**
   * Verifies the signed call and returns the agent's name. {@link InboxRoutes} checks the card's
   * expiry.
   *
   * @param evidence what came with the call, if anything did
   * @throws Problem {@code refused}, with the check that failed: those of {@link AgentCall}, {@code
   *     call:missing}, {@code call:coordinator}, {@code call:target}, {@code call:evidence}, {@code
   *     call:challenge}, {@code call:replayed}; {@code busy}
   */
  String caller(Request request, Optional<String> evidence) {
    try {
      AgentCall call = authentic(request);
      requireEvidence(call, evidence);
      takeOnce(call);
      callers.saw(call.agent());
      uses.called(call.agent(), setup.clock().instant());
      return call.agent();
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
  }

  /**
   * Authenticates a caller who has no certificate, before the body is read. The call is not spent:
   * its route must still use {@link #caller}.
   *
   * @throws Problem as {@link #caller}, but with status 401; {@code call:card} for every failure
   *     that would tell a stranger who is an agent
   */
  String cardHolder(Request request) {
    return holder(() -> authentic(request));
  }

  /**
   * Authenticates an administrator who calls in place of a requester. Their pass serves for as long
   * as its challenge, because a change takes many calls and a card may need a touch for each
   * signature.
   *
   * @throws Problem as {@link #cardHolder}; {@code not-a-requester} if the card may not propose
   */
  String proposer(String pass) {
    String name =
        holder(() -> {
          AgentCall call = AgentCall.authentic(pass, setup.ring());
          requireMatches(call, "GET", PASS_TARGET);
          return call;
        });
    ClientIdentity.requireProposer(name, setup.ring());
    return name;
  }

  private String holder(Supplier<AgentCall> authentic) {
    try {
      AgentCall call = authentic.get();
      var _ = requireFresh(call);
      return call.agent();
    } catch (EvidenceException e) {
      Problem refused = Problem.refused(e, Optional.empty());
      throw switch (e.check()) {
        case "call:revoked" -> refused;
        case "call:missing", "call:coordinator", "call:target", "call:challenge", "call:replayed" ->
            refused.unauthenticated(HEADER);
        default -> Problem.unknownCard(e).unauthenticated(HEADER);
      };
    }
  }

  /**
   * Checks that the card of a call that was accepted earlier is still in force.
   *
   * @throws Problem {@code refused}
   */
  void requireStillValid(Request request) {
    try {
      var _ = authentic(request);
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
  }

  private AgentCall authentic(Request request) {
    String text =
        request
            .header(HEADER)
            .orElseThrow(() ->
                new EvidenceException(
                    "call:missing",
                    "an agent's call must be signed by their card, in the header " + HEADER));
    AgentCall call = AgentCall.authentic(text, setup.ring());
    requireMatches(call, request.method(), request.target());
    return call;
  }

  private void requireMatches(AgentCall call, String method, String target) {
    check(
        call.ring().equals(setup.ring().genesis().hex())
            && call.coordinator().equals(setup.coordinator()),
        "call:coordinator",
        call.agent() + " called " + call.coordinator() + ", this is " + setup.coordinator());

    check(
        call.method().equals(method) && call.target().equals(target),
        "call:target",
        call.agent() + " signed a call for another method or path");
  }

  private static void requireEvidence(AgentCall call, Optional<String> evidence) {
    String hash =
        evidence
            .map(text -> Octets.of(text.getBytes(StandardCharsets.UTF_8)).sha256().hex())
            .orElse("");
    check(
        call.evidence().equals(hash),
        "call:evidence",
        call.agent() + " signed a call with other evidence");
  }

  private synchronized void takeOnce(AgentCall call) {
    requireFresh(call).add(call.nonce());
  }

  /** Checks that a call could be taken, and returns the nonces that it would join. */
  private synchronized Set<String> requireFresh(AgentCall call) {
    rotate();
    Round round = call.challenge().equals(current.challenge()) ? current : before;
    check(
        call.challenge().equals(round.challenge()),
        "call:challenge",
        "the challenge is unknown or has expired: get a new one from /v1/challenge");
    Set<String> own = round.nonces().computeIfAbsent(call.agent(), agent -> new HashSet<>());
    if (own.size() >= most.getAsInt()) {
      throw Problem.busy(call.agent() + " calls too often", CHALLENGE_LIFE);
    }
    check(
        !own.contains(call.nonce()), "call:replayed", "this call was already used: sign a new one");
    return own;
  }

  private void rotate() {
    long life = CHALLENGE_LIFE.toNanos();
    long age = nanos.getAsLong() - current.begun();
    if (age >= life) {
      before = age < 2 * life ? current : round();
      current = round();
    }
  }

  private Round round() {
    byte[] bytes = new byte[CHALLENGE_BYTES];
    random.nextBytes(bytes);
    return new Round(HexFormat.of().formatHex(bytes), nanos.getAsLong(), new HashMap<>());
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }

  /** Returns the record of calls, in which each accepted call of a card is noted. */
  Callers callers() {
    return callers;
  }
}
