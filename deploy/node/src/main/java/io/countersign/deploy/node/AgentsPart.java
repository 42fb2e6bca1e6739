package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import io.countersign.agent.AgentLimits;
import io.countersign.agent.AgentNode;
import io.countersign.agent.AgentPolicy;
import io.countersign.agent.AgentSetup;
import io.countersign.agent.ApprovalHistory;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.agent.HostedAgent;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.Builds;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.Validator;
import io.countersign.agent.internal.console.ConsoleHistory;
import io.countersign.agent.internal.delegation.DelegationHistory;
import io.countersign.agent.internal.held.HeldHistory;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.node.internal.rebuilder.SiteBuilds;
import io.countersign.deploy.node.internal.validator.ChallengeCheck;
import io.countersign.deploy.node.internal.validator.SiteValidator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordMark;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The role of a node that hosts approvers' cards. Opening it unlocks the cards, and verifies and
 * replays the audit log.
 */
final class AgentsPart implements NodePart {
  private final String name;
  private final NodeKeys keys;
  private final List<AgentSetup.Seat> seats;
  private final List<HostedAgent> enrolled;
  private final List<String> people;
  private final NodeLog log;
  private final ApprovalHistory history;
  private final Clock clock;
  private Optional<HeldKeysPart> heldKeys = Optional.empty();
  private volatile Optional<ConsolePart> console = Optional.empty();
  private final KeptCardSurvey kept;
  private Optional<Sweeper> surveys = Optional.empty();
  private Validator validator = Validator.NONE;
  private Builds builds = Builds.NONE;

  /** The serials of the cards of node.conf that the record did not list at the start, by name. */
  private final Map<String, String> unlisted = new HashMap<>();

  private AgentsPart(
      String name,
      NodeKeys keys,
      List<AgentSetup.Seat> seats,
      List<HostedAgent> enrolled,
      List<String> people,
      NodeLog log,
      ApprovalHistory history,
      Clock clock) {
    this.name = name;
    this.keys = keys;
    this.seats = seats;
    this.enrolled = enrolled;
    this.people = people;
    this.log = log;
    this.history = history;
    this.clock = clock;
    this.kept =
        new KeptCardSurvey(
            name,
            keys.ring(),
            List.of(
                () -> heldKeys.map(HeldKeysPart::cards).orElse(Map.of()),
                () -> console.map(ConsolePart::cards).orElse(Map.of())));
  }

  /**
   * @throws IOException if the log is damaged, in use or cannot be opened
   * @throws io.countersign.agent.CardException if a card cannot be unlocked
   */
  static AgentsPart open(
      NodeConfig config, NodeConfig.AgentsPart agents, NodeKeys keys, Clock clock)
      throws IOException {
    List<AgentSetup.Seat> seats = new ArrayList<>();
    List<HostedAgent> enrolled = new ArrayList<>();
    Map<String, String> unlisted = new HashMap<>();
    Ring ring = keys.ring();
    for (NodeConfig.CardFiles files : agents.cards()) {
      ApproverCard card = unlock(files);
      AgentPolicy policy = AgentPolicy.ofLabel(files.policy());
      if (isOutdated(ring, config.node(), card.name(), card.serial()::equals)) {
        unlisted.put(card.name(), card.serial());
        card.close();
      } else if (card instanceof Card pkcs12) {
        seats.add(new AgentSetup.Seat(pkcs12, policy));
      } else {
        enrolled.add(new HostedAgent(card, policy));
      }
    }
    List<String> people =
        agents.people().stream()
            .filter(person -> !isOutdated(ring, config.node(), person, serial -> true))
            .toList();
    AgentSetup.requireFitting(config.node(), keys.ring(), keys.identity(), seats, people);
    ApprovalHistory history = new ApprovalHistory(AgentLimits.DEFAULT, clock);
    HeldHistory held = new HeldHistory();
    DelegationHistory desk = new DelegationHistory();
    ConsoleHistory accounts = new ConsoleHistory();
    LogMemory memory = history.and(held).and(desk).and(accounts);
    RecordMark records = new RecordMark();
    NodeLog log =
        NodeLog.open(
            LogRetention.store(config.common()),
            LogOwners.of(config.node(), keys.identity()),
            clock,
            LogLimits.SEGMENT_OCTETS,
            record -> {
              memory.accept(record);
              records.accept(record);
            });
    log.remember(memory);
    records.agree(keys.ring(), log);
    AgentsPart part =
        new AgentsPart(config.node(), keys, seats, enrolled, people, log, history, clock);
    part.unlisted.putAll(unlisted);
    if (agents.heldKeys().isPresent()) {
      part.heldKeys =
          Optional.of(
              new HeldKeysPart(
                  config.node(), agents.heldKeys().get(), keys, log, held, desk, clock));
    }
    if (agents.console().isPresent()) {
      part.console =
          Optional.of(new ConsolePart(config, agents.console().get(), keys, log, accounts, clock));
    }
    part.surveys = Optional.of(new Sweeper("kept-cards", part.kept::run));
    return part;
  }

  /**
   * Lets the node validate ACME challenges and compare builds, with the settings in its directory.
   */
  void validateFrom(Path folder) {
    validator = new SiteValidator(name, keys.identity(), new ChallengeCheck(folder), clock);
    builds = SiteBuilds.of(folder);
  }

  @Override
  public Optional<String> restartReason() {
    if (unlisted.entrySet().stream()
        .anyMatch(card -> isListed(keys.ring(), name, card.getKey(), card.getValue()::equals))) {
      return Optional.of(name + " restarts to use a card that the ring's configuration now lists");
    }
    return log.hasFutureSnapshot()
        ? Optional.of(
            name
                + " restarts to reload its log: its clock was set back, so counts and delegations that it dropped may still be valid")
        : Optional.empty();
  }

  @Override
  public void ended() {
    surveys.ifPresent(Sweeper::close);
    heldKeys.ifPresent(HeldKeysPart::close);
    console.ifPresent(ConsolePart::close);
  }

  private static ApproverCard unlock(NodeConfig.CardFiles files) {
    char[] pin = PinFile.read(files.pinFile());
    try {
      return CardLocation.of(files.card()).open(files.agent(), pin);
    } finally {
      Arrays.fill(pin, '\0');
    }
  }

  /**
   * Returns true, with a warning, if node.conf and the record disagree about an agent in a ring
   * whose members can change. The node must still start, to serve its other agents and to receive
   * records.
   */
  private static boolean isOutdated(Ring ring, String node, String name, Predicate<String> serial) {
    boolean outdated =
        Feature.POLICY.in(ring.formatVersion()) && !isListed(ring, node, name, serial);
    if (outdated) {
      LoggerFactory.getLogger(AgentsPart.class)
          .warn(
              "{} does not serve {}: record {} does not list that card here. Update node.conf, or"
                  + " have a record add it. For a person, then restart the node",
              node,
              name,
              ring.sequence());
    }
    return outdated;
  }

  private static boolean isListed(Ring ring, String node, String name, Predicate<String> serial) {
    return ring.agent(name)
        .filter(agent -> agent.node().equals(node) && serial.test(agent.serial()))
        .isPresent();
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
            keys.records()),
        enrolled,
        validator,
        () ->
            Stream.concat(console.flatMap(ConsolePart::report).stream(), kept.report().stream())
                .toList(),
        builds);
  }
}
