package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Admission;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.AgentProtocol;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests approvals that are submitted with their request (line 49 of {@link RequestCore}). */
class EnclosedApprovalsTest {
  private static final Octets CONTENT = Octets.of(RequestBench.DOCUMENT);

  private final RequestBench bench = new RequestBench(Rings.SMALL);
  private final SignedRequest request = request();

  @Test
  void enoughOfThemPlanAnAttemptAtOnceAndNobodyIsAsked() {
    submit("agent-1-1", "agent-1-2", "agent-3-1", "agent-3-2");

    assertThat(bench.plan().signers()).containsExactly(1, 3);
    assertThat(bench.asked()).isEmpty();
    bench.answerAll();
    bench.answerAll();
    bench.compute();
    assertThat(bench.view().state()).isEqualTo(RequestView.SIGNED);
  }

  @Test
  void tooFewAreKeptOverARestartAndOthersAreAsked() {
    submit("agent-1-1", "agent-1-2", "agent-3-1");
    bench.restart();

    assertThat(bench.attempts()).isZero();
    assertThat(bench.asked()).isNotEmpty().doesNotContain("agent-1-1", "agent-1-2", "agent-3-1");
    bench.approve("agent-3-2");
    assertThat(bench.plan().signers()).containsExactly(1, 3);
  }

  @Test
  void othersAreAskedWhenADeviceOfThemIsDown() {
    bench.down("device-3");
    submit("agent-1-1", "agent-1-2", "agent-3-1", "agent-3-2");

    assertThat(bench.asked()).containsExactly("agent-2-1", "agent-2-2");
  }

  @Test
  void nobodyIsAskedWhileTheRequestOnlyWaitsForItsTurn() {
    bench.slot = false;
    Health.Device prompt = bench.deviceHealth.get("device-3");
    bench.deviceHealth.put(
        "device-3", new Health.Device(true, true, bench.now, bench.now, prompt.state()));
    submit("agent-1-1", "agent-1-2", "agent-3-1", "agent-3-2");

    assertThat(bench.last.wantsSlot()).isTrue();
    assertThat(bench.asked()).isEmpty();
  }

  /** Otherwise the requester could resubmit an approval that was withdrawn. */
  @Test
  void theyCountWithTheFirstSubmissionAlone() {
    submit();
    submit("agent-1-1", "agent-1-2");

    assertThat(bench.stored.approvals()).isEmpty();
  }

  @Test
  void whatDoesNotCountIsRefused() {
    String good = approval(request, "agent-1-1");
    String other = approval(request(), "agent-1-1");
    String forged =
        good.substring(0, good.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));

    assertThatThrownBy(() -> admitted(List.of(forged)))
        .hasMessageStartingWith("approval:signature");
    assertThatThrownBy(() -> admitted(List.of(other))).hasMessageStartingWith("approval:request");
    assertThatThrownBy(() -> admitted(List.of(good, good)))
        .hasMessageStartingWith("approval:twice");
    assertThatThrownBy(() -> admitted(List.of(request.jws().text()))).hasMessageStartingWith("jws");
    bench.now =
        Instant.ofEpochSecond(
            SignedApproval.again(good).approval().issued() - SignedRequest.CLOCK_SKEW_SECONDS);
    assertThatThrownBy(() -> admitted(List.of(good))).hasMessageStartingWith("approval:clock");
  }

  private void submit(String... agents) {
    List<String> texts = Arrays.stream(agents).map(agent -> approval(request, agent)).toList();
    bench.feed(new RequestInput.Submitted(request, Optional.of(CONTENT), admitted(texts)));
  }

  private List<SignedApproval> admitted(List<String> texts) {
    return Admission.approvals(texts, request, bench.ring.ring(), bench.now);
  }

  private SignedRequest request() {
    return bench.ring.request(
        RequestBench.DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", bench.now);
  }

  private String approval(SignedRequest of, String name) {
    Ring.Agent agent = bench.ring.ring().agent(name).orElseThrow();
    var ask =
        new AgentProtocol.AskApproval(of.id(), name, agent.device(), of.jws().text(), CONTENT);
    return bench.agents.get(agent.node()).approval(ask).approval();
  }
}
