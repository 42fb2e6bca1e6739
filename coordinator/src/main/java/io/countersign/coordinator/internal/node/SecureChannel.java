package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.internal.health.ClockWatch;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.BatchListSender;
import io.countersign.protocol.internal.node.ContentSender;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.Opening;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The only actor that opens and seals the coordinator's envelopes, so that sequence numbers have no
 * gaps or duplicates. A message for a device behind a message server is sealed twice: for the
 * device, and then for the server. An envelope that fails to open is logged and changes nothing
 * else (I8). The session keys are erased when the actor stops.
 */
public final class SecureChannel extends AbstractBehavior<SecureChannel.Message> {
  public sealed interface Message {}

  /** Opens an incoming envelope. */
  public record Open(SealedEnvelope envelope) implements Message {}

  /** Seals a message and sends it to a party. */
  public record Send(String to, WireMessage message) implements Message {}

  /**
   * Sends configuration records, but only if the node has announced that it reads their format.
   * They are sent again after the node's next status report.
   */
  public record SendRecord(Send send, int formatVersion) implements Message {}

  /** Asks for the format versions that nodes have announced. */
  public record ShowVersions(ActorRef<Map<String, Integer>> replyTo) implements Message {}

  /** Asks for the builds that nodes have announced, as in {@link Opening#build}. */
  public record ShowBuilds(ActorRef<Map<String, String>> replyTo) implements Message {}

  /** Result of opening an envelope, sent to the parent. */
  public sealed interface Notice {}

  /** A decrypted and authenticated message. */
  public record Arrived(String from, WireMessage message) implements Notice {}

  /** An envelope that failed the named check. */
  public record Unreadable(String check, String detail) implements Notice {}

  private final NodeVersions versions = new NodeVersions();
  private final Map<String, String> builds = new HashMap<>();
  private final Clock clock;
  private final Ring ring;
  private final NodeEndpoint endpoint;
  private final ContentSender largeContent = new ContentSender(this::transmit);
  private final BatchListSender lists = new BatchListSender();
  private final InboundBudget intake;
  private final ClockWatch clocks;
  private final ActorRef<Notice> parent;

  private SecureChannel(
      ActorContext<Message> context,
      CoordinatorSetup setup,
      InboundBudget intake,
      ClockWatch clocks,
      ActorRef<Notice> parent) {
    super(context);
    this.ring = setup.ring();
    this.clock = setup.clock();
    this.endpoint =
        new NodeEndpoint(
            setup.name(),
            setup.ring(),
            Set.of(Role.DEVICE, Role.AGENTS, Role.MESSAGE_SERVER),
            setup.identity(),
            setup.agreement(),
            setup.clock(),
            setup.random(),
            setup.outbox());
    this.intake = intake;
    this.clocks = clocks;
    this.parent = parent;
  }

  public static Behavior<Message> create(
      CoordinatorSetup setup, InboundBudget intake, ClockWatch clocks, ActorRef<Notice> parent) {
    return Behaviors.setup(context -> new SecureChannel(context, setup, intake, clocks, parent));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Open.class, this::onReceived)
        .onMessage(Send.class, this::onSend)
        .onMessage(SendRecord.class, this::onSendRecord)
        .onMessage(ShowVersions.class, this::onShowVersions)
        .onMessage(ShowBuilds.class, this::onShowBuilds)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Message> onReceived(Open message) {
    intake.release(message.envelope());
    try {
      EnvelopeOpener.Opened opened = endpoint.open(message.envelope());
      clocks.accepted(opened.from());
      if (isStatusReport(opened.message())) {
        Opening opening = Opening.claimedIn(message.envelope());
        versions.announced(opened.from(), opening.formatVersion(), NodeClock.monotonic(clock));
        builds.put(opened.from(), opening.build());
      }
      if (opened.message() instanceof TransferProtocol.ContentReceived reply) {
        largeContent.received(opened.from(), reply, NodeClock.monotonic(clock));
      } else if (opened.message() instanceof TransferProtocol) {
        throw new WireException("wire:type", opened.from() + " sent content to a coordinator");
      } else {
        lists.received(opened.from(), opened.message());
        parent.tell(new Arrived(opened.from(), opened.message()));
      }
    } catch (WireException e) {
      if (e.check().equals("envelope:expired")) {
        clocks.expired(message.envelope());
      }
      parent.tell(new Unreadable(e.check(), String.valueOf(e.getMessage())));
    }
    return this;
  }

  private static boolean isStatusReport(WireMessage message) {
    return message instanceof DeviceProtocol.DeviceState
        || message instanceof AgentProtocol.AgentState
        || message instanceof ServerProtocol.ServerState;
  }

  private Behavior<Message> onSendRecord(SendRecord message) {
    Send send = message.send();
    return versions.reads(send.to(), message.formatVersion()) ? onSend(send) : this;
  }

  private Behavior<Message> onShowBuilds(ShowBuilds message) {
    message.replyTo().tell(Map.copyOf(builds));
    return this;
  }

  private Behavior<Message> onShowVersions(ShowVersions message) {
    message.replyTo().tell(versions.known(NodeClock.monotonic(clock)));
    return this;
  }

  private Behavior<Message> onSend(Send message) {
    Duration now = NodeClock.monotonic(clock);
    WireMessage shortened = lists.shortened(message.to(), message.message());
    if (ContentSender.isLarge(shortened)) {
      largeContent.send(message.to(), shortened, now);
    } else {
      transmit(message.to(), shortened);
    }
    largeContent.tick(now); // Probes pass here twice a second.
    return this;
  }

  private void transmit(String to, WireMessage message) {
    Optional<Ring.Party> server = ring.messageServerOf(to);
    if (server.isPresent() && message instanceof DeviceProtocol.RouteHop route) {
      endpoint.send(
          server.get().name(),
          new ServerProtocol.PassRoute(
              route, ServerProtocol.Pass.of(route, endpoint.seal(to, route))));
    } else if (server.isPresent() && message instanceof DeviceProtocol toDevice) {
      SealedEnvelope sealed = endpoint.seal(to, toDevice);
      endpoint.send(server.get().name(), ServerProtocol.Pass.of(toDevice, sealed));
    } else if (server.isPresent() && message instanceof TransferProtocol) {
      byte[] sealed = new SealedEnvelopeSerializer().toBinary(endpoint.seal(to, message));
      endpoint.send(
          server.get().name(),
          new ServerProtocol.Pass(Octets.EMPTY, 0, ServerProtocol.Urgency.NEW, Octets.of(sealed)));
    } else {
      endpoint.send(to, message);
    }
  }

  private Behavior<Message> onStop() {
    endpoint.close();
    return this;
  }
}
