package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.Behavior;
import io.countersign.agent.AgentLimits;
import io.countersign.agent.AgentNode;
import io.countersign.agent.AgentPolicy;
import io.countersign.agent.AgentSetup;
import io.countersign.agent.ApprovalHistory;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.deploy.simulate.internal.storage.SimulatedLog;
import io.countersign.deploy.simulate.internal.storage.SimulatedRecords;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A simulated approvers' node that hosts the cards of one device's agents. */
public final class AgentsNode extends Node {
  private static final long RESIDENT = 4096;

  AgentsNode(World world, Network network, String name, InvariantChecker checker) {
    super(world, network, name, checker);
  }

  @Override
  public Behavior<SealedEnvelope> open(SimulatedDisk.Mount files, Outbox outbox)
      throws IOException {
    FixtureRing known = world().known();
    Ring ring = ring(files);
    List<AgentSetup.Seat> seats =
        ring.agentsAt(name()).stream()
            .map(agent -> new AgentSetup.Seat(known.card(agent.name()), AgentPolicy.AUTO))
            .toList();
    ApprovalHistory history = new ApprovalHistory(AgentLimits.DEFAULT, clock());
    NodeLog log =
        NodeLog.open(new SimulatedLog(name(), files), owner(), clock(), segmentBytes(), history);
    log.remember(history);
    return AgentNode.create(
        new AgentSetup(
            name(),
            ring,
            known.identity(name()),
            known.agreement(name()),
            seats,
            List.of(),
            log,
            history,
            outbox,
            clock(),
            secureRandom(),
            () -> RESIDENT,
            AgentLimits.DEFAULT,
            new SimulatedRecords(files),
            Optional.of(world().timeline()::ready)));
  }
}
