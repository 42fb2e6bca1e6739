package io.countersign.coordinator;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A fake approvers' node whose agents approve by default. */
public final class FakeAgents {
  private final TestRing ring;
  private final String node;
  private final Map<String, Boolean> declining = new HashMap<>();
  private volatile Refusal refusal =
      Refusal.of(Refusal.Code.NOT_AUTHORIZED, "agent:refused", "says no");
  private volatile boolean silent;
  private volatile boolean people;

  public FakeAgents(TestRing ring, String node) {
    this.ring = ring;
    this.node = node;
  }

  public String node() {
    return node;
  }

  public void decline(String agent, boolean lasting) {
    declining.put(agent, lasting);
  }

  void declineForNow(String agent, Refusal why) {
    refusal = why;
    decline(agent, false);
  }

  void silenceAll(boolean value) {
    silent = value;
  }

  /** Switches its agents to manual decisions. */
  void decideThemselves() {
    people = true;
  }

  public AgentProtocol.AgentState state(long id) {
    return new AgentProtocol.AgentState(
        id,
        node,
        ring.ring().agentsAt(node).stream()
            .map(a -> a.name() + (people ? " ask" : " auto"))
            .toList(),
        ring.ring().sequence(),
        1);
  }

  public List<AgentProtocol> answer(AgentProtocol message) {
    if (message instanceof AgentProtocol.AgentProbe probe) {
      return List.of(state(probe.id()));
    }
    if (message instanceof AgentProtocol.AgentHeads) {
      return List.of(new AgentProtocol.AgentHeadTold(HeadStatement.NONE));
    }
    AgentProtocol.AskApproval ask = (AgentProtocol.AskApproval) message;
    if (silent || people) {
      return List.of();
    }
    Boolean lasting = declining.get(ask.agent());
    if (lasting != null) {
      return List.of(
          new AgentProtocol.Declined(ask.request(), ask.agent(), ask.device(), lasting, refusal));
    }
    return List.of(approval(ask));
  }

  public AgentProtocol.Approved approval(AgentProtocol.AskApproval ask) {
    SigningRequest request = SignedRequest.verified(ask.signedRequest(), ring.ring()).request();
    Ring.Agent agent = ring.ring().agent(ask.agent()).orElseThrow();
    Approval approval =
        new Approval(
            Approval.VERSION,
            ask.request().hex(),
            ask.device(),
            ring.ring().party(ask.device()).orElseThrow().serial(),
            request.digest(),
            request.key(),
            request.purpose(),
            ask.agent(),
            request.notBefore(),
            request.notAfter());
    return new AgentProtocol.Approved(
        ask.request(),
        ask.agent(),
        ask.device(),
        SignedApproval.sign(approval, agent.serial(), ring.cardSigner(ask.agent())).jws().text());
  }
}
