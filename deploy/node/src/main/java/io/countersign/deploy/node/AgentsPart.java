package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import io.countersign.agent.AgentLimits;
import io.countersign.agent.AgentNode;
import io.countersign.agent.AgentPolicy;
import io.countersign.agent.AgentSetup;
import io.countersign.agent.ApprovalHistory;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordMark;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * The role of a node that hosts approvers' cards. Opening it unlocks the cards, and verifies and
 * replays the audit log.
 */
final class AgentsPart implements NodePart {
  private final String name;
  private final NodeKeys keys;
  private final List<AgentSetup.Seat> seats;
  private final List<String> people;
  private final NodeLog log;
  private final ApprovalHistory history;
  private final Clock clock;

  private AgentsPart(
      String name,
      NodeKeys keys,
      List<AgentSetup.Seat> seats,
      List<String> people,
      NodeLog log,
      ApprovalHistory history,
      Clock clock) {
    this.name = name;
    this.keys = keys;
    this.seats = seats;
    this.people = people;
    this.log = log;
    this.history = history;
    this.clock = clock;
  }

  /**
   * @throws IOException if the log is damaged, in use or cannot be opened
   * @throws io.countersign.agent.CardException if a card cannot be unlocked
   */
  static AgentsPart open(
      NodeConfig config, NodeConfig.AgentsPart agents, NodeKeys keys, Clock clock)
      throws IOException {
    List<AgentSetup.Seat> seats = new ArrayList<>();
    for (NodeConfig.CardFiles files : agents.cards()) {
      seats.add(new AgentSetup.Seat(files.open(), AgentPolicy.ofLabel(files.policy())));
    }
    AgentSetup.requireFitting(config.node(), keys.ring(), keys.identity(), seats, agents.people());
    ApprovalHistory history = new ApprovalHistory(AgentLimits.DEFAULT, clock);
    RecordMark records = new RecordMark();
    NodeLog log =
        NodeLog.open(
            config.log(),
            LogOwners.of(config.node(), keys.identity()),
            clock,
            record -> {
              history.accept(record);
              records.accept(record);
            });
    log.remember(history);
    records.agree(keys.ring(), log);
    return new AgentsPart(config.node(), keys, seats, agents.people(), log, history, clock);
  }

  @Override
  public Behavior<SealedEnvelope> party(Outbox outbox) {
    return AgentNode.create(
        new AgentSetup(
            name,
            keys.ring(),
            keys.identity(),
            keys.agreement(),
            seats,
            people,
            log,
            history,
            outbox,
            clock,
            new SecureRandom(),
            ProcessMemory::residentBytes,
            AgentLimits.DEFAULT,
            keys.records()));
  }
}
