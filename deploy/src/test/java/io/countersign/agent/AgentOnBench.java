package io.countersign.agent;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.AgentProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A test harness around the real agent state machine, for an agent that approves automatically. It
 * has no card or log.
 */
public final class AgentOnBench {
  private final AgentCore core;

  public AgentOnBench(Ring ring, String agent) {
    this.core =
        new AgentCore(
            ring,
            ring.agent(agent).orElseThrow(),
            AgentPolicy.AUTO,
            AgentLimits.DEFAULT,
            Builds.NONE);
  }

  /** Returns the name of the failed check, or an empty string if the card would sign. */
  public String refusal(AgentProtocol.AskApproval ask, Instant now) {
    Step step =
        core.step(AgentMemory.of(Map.of()), new Input.Asked("coordinator-1", ask, List.of(), now));
    for (Effect effect : step.effects()) {
      if (effect instanceof Effect.Send send
          && send.message() instanceof AgentProtocol.Declined declined) {
        return declined.refusal().check() + " " + declined.refusal().detail();
      }
    }
    return "";
  }
}
