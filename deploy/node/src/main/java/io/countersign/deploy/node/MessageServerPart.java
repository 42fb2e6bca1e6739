package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.link.LinkClient;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.device.DeviceLimits;
import io.countersign.device.LockOutMemory;
import io.countersign.device.LockOutPolicy;
import io.countersign.device.MessageServer;
import io.countersign.device.MessageServerSetup;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.NodeNotices;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordMark;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The role of a device's message server when it runs as a separate node. It holds no shares. */
final class MessageServerPart implements NodePart {
  private static final Logger LOG = LoggerFactory.getLogger(MessageServerPart.class);

  private final String name;
  private final NodeKeys keys;
  private final NodeLog log;
  private final LockOutMemory lockedOut;
  private final LockOutPolicy lockOut;
  private final Clock clock;

  private MessageServerPart(
      String name,
      NodeKeys keys,
      NodeLog log,
      LockOutMemory lockedOut,
      LockOutPolicy lockOut,
      Clock clock) {
    this.lockedOut = lockedOut;
    this.name = name;
    this.keys = keys;
    this.log = log;
    this.lockOut = lockOut;
    this.clock = clock;
  }

  /**
   * @param storage wraps the log's storage; tests use it to inject faults
   * @throws IOException if the log is damaged, in use or cannot be opened
   */
  static MessageServerPart open(
      NodeConfig config,
      NodeConfig.MessageServerPart server,
      NodeKeys keys,
      Clock clock,
      UnaryOperator<LogStore> storage)
      throws IOException {
    RecordMark records = new RecordMark();
    LockOutMemory lockedOut = new LockOutMemory();
    LatestRecords latest =
        new LatestRecords(
            record -> LockOutMemory.sender(record).or(() -> NodeNotices.topic(record)));
    NodeLog log =
        NodeLog.open(
            storage.apply(LogRetention.store(config.common())),
            LogOwners.of(config.node(), keys.identity()),
            clock,
            LogLimits.SEGMENT_OCTETS,
            record -> {
              records.accept(record);
              lockedOut.accept(record);
              latest.accept(record);
            });
    log.remember(latest);
    records.agree(keys.ring(), log);
    log.torn().ifPresent(torn -> LOG.warn("an interrupted write was set aside: {}", torn));
    return new MessageServerPart(config.node(), keys, log, lockedOut, server.lockOut(), clock);
  }

  @Override
  public Behavior<SealedEnvelope> party(Outbox outbox) {
    Ring ring = keys.ring();
    Ring.Party device = ring.servedBy(ring.party(name).orElseThrow());
    RingTls tls = new RingTls(keys.tls(), ring, PeerPolicy.link(ring, device.name()), clock);
    return Behaviors.setup(context ->
        MessageServer.create(
            new MessageServerSetup(
                name,
                ring,
                keys.identity(),
                keys.agreement(),
                log,
                new LinkClient(
                    context.getSystem(),
                    tls,
                    () -> Endpoint.parse(ring.party(device.name()).orElseThrow().address())),
                outbox,
                clock,
                new SecureRandom(),
                DeviceLimits.DEFAULT.with(lockOut),
                keys.records(),
                lockedOut)));
  }
}
