package io.countersign.agent;

import java.util.List;

/** The result of one {@link AgentCore} transition: the new state and the effects to execute. */
record Step(AgentMemory memory, List<Effect> effects) {
  Step {
    effects = List.copyOf(effects);
  }
}
