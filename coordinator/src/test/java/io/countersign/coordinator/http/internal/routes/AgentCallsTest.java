package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Request;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests authentication of approvers' signed calls, including replays. */
class AgentCallsTest {
  private static final TestRing RING = Rings.SMALL;
  private static final String ADA = "agent-1-1";
  private static final String TARGET = "/v1/inbox?wait=1";

  private final Ring ring = RING.freshRing();
  private long nanos;
  private long drawn;
  private final AgentCalls calls =
      new AgentCalls(setup(Clock.systemUTC()), () -> nanos, new CardUses());

  /** The fields of a good call, to be changed one at a time. */
  private final class Draft {
    private String ringHash = ring.genesis().hex();
    private String coordinator = TestRing.COORDINATOR;
    private String agent = ADA;
    private String signer = ADA;
    private String challenge = calls.challenge();
    private String method = "GET";
    private String target = TARGET;
    private String evidence = "";

    private String sign() {
      return new AgentCall(
              AgentCall.VERSION,
              ringHash,
              coordinator,
              agent,
              challenge,
              HexFormat.of().toHexDigits(++drawn).repeat(2),
              method,
              target,
              evidence)
          .sign(ring.agent(signer).orElseThrow().serial(), RING.cardSigner(signer));
    }
  }

  @Test
  void knowsWhoCalls() {
    assertThat(calls.caller(get(new Draft().sign()), Optional.empty())).isEqualTo(ADA);
  }

  @Test
  void takesACallOnce() {
    String call = new Draft().sign();
    calls.caller(get(call), Optional.empty());

    assertThat(refusal(call)).startsWith("refused: call:replayed");
  }

  @Test
  void takesNoCallForAnotherCoordinatorOrRing() {
    assertThat(changed(d -> d.coordinator = "coordinator-2"))
        .startsWith("refused: call:coordinator");
    assertThat(changed(d -> d.ringHash = "0".repeat(64))).startsWith("refused: call:coordinator");
  }

  @Test
  void takesNoCallOfSomethingElse() {
    assertThat(changed(d -> d.target = "/v1/inbox")).startsWith("refused: call:target");
    assertThat(changed(d -> d.method = "POST")).startsWith("refused: call:target");
    assertThat(changed(d -> d.evidence = "0".repeat(64))).startsWith("refused: call:evidence");
  }

  @Test
  void takesExactlyTheEvidenceThatWasSigned() {
    Draft draft = new Draft();
    draft.evidence = Octets.of("a.b.c".getBytes(StandardCharsets.US_ASCII)).sha256().hex();
    String call = draft.sign();

    Problem other =
        catchThrowableOfType(Problem.class, () -> calls.caller(get(call), Optional.of("a.b.d")));

    assertThat(other).hasMessageStartingWith("refused: call:evidence");
    assertThat(calls.caller(get(call), Optional.of("a.b.c"))).isEqualTo(ADA);
  }

  @Test
  void forgetsAChallengeAfterTwoLives() {
    String early = new Draft().sign();
    String late = new Draft().sign();

    nanos += AgentCalls.CHALLENGE_LIFE.toNanos();
    assertThat(calls.caller(get(early), Optional.empty())).isEqualTo(ADA);
    assertThat(refusal(early)).startsWith("refused: call:replayed");
    nanos += AgentCalls.CHALLENGE_LIFE.toNanos();

    assertThat(refusal(late)).startsWith("refused: call:challenge");
    assertThat(refusal(early)).startsWith("refused: call:challenge");
  }

  /** One agent's calls cannot use up the others' rate limit. */
  @Test
  void whoCallsTooOftenWaitsAlone() {
    AgentCalls few = new AgentCalls(setup(Clock.systemUTC()), () -> nanos, new CardUses(), () -> 3);
    Draft draft = new Draft();
    draft.challenge = few.challenge();
    for (int i = 0; i < 3; i++) {
      few.caller(get(draft.sign()), Optional.empty());
    }
    String more = draft.sign();
    Problem busy =
        catchThrowableOfType(Problem.class, () -> few.caller(get(more), Optional.empty()));
    assertThat(busy).hasMessageContaining(ADA + " calls too often");

    draft.agent = "agent-1-2";
    draft.signer = "agent-1-2";
    assertThat(few.caller(get(draft.sign()), Optional.empty())).isEqualTo("agent-1-2");
  }

  @Test
  void takesNothingOfAnEarlierLife() {
    String call = new Draft().sign();
    AgentCalls restarted = new AgentCalls(setup(Clock.systemUTC()), () -> nanos, new CardUses());

    Problem refused =
        catchThrowableOfType(Problem.class, () -> restarted.caller(get(call), Optional.empty()));

    assertThat(refused).hasMessageStartingWith("refused: call:challenge");
  }

  @Test
  void believesNoOtherCard() {
    assertThat(changed(d -> d.signer = "agent-1-2")).startsWith("refused: call:signature");
    assertThat(changed(d -> d.agent = "nobody")).startsWith("refused: call:agent");
    Problem none =
        catchThrowableOfType(Problem.class, () -> calls.caller(get(List.of()), Optional.empty()));
    assertThat(none).hasMessageStartingWith("refused: call:missing");
  }

  @Test
  void servesNobodyWhoseCardIsRevoked() {
    RING.take(ring, RingChange.of(ring).revoke(ADA));

    assertThat(refusal(new Draft().sign())).startsWith("refused: call:revoked");
  }

  private String changed(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return refusal(draft.sign());
  }

  private String refusal(String call) {
    Problem refused =
        catchThrowableOfType(Problem.class, () -> calls.caller(get(call), Optional.empty()));
    assertThat(refused).as("the call is refused").isNotNull();
    return String.valueOf(refused.getMessage());
  }

  private static Request get(String call) {
    return get(List.of(Map.entry(AgentCalls.HEADER, call)));
  }

  private static Request get(List<Map.Entry<String, String>> headers) {
    Peer peer = new Peer(InetAddress.getLoopbackAddress(), Optional.empty(), () -> {});
    return Request.of("GET", TARGET, headers, Body.of(Octets.EMPTY), peer);
  }

  private HttpSetup setup(Clock clock) {
    return new HttpSetup(
        TestRing.COORDINATOR,
        ring,
        "127.0.0.1",
        0,
        () -> RING.tls(TestRing.COORDINATOR).createSSLEngine(),
        clock,
        HttpSetup.Limits.defaults(),
        next -> {},
        false);
  }
}
