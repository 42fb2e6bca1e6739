package io.countersign.deploy.guard;

import io.countersign.deploy.audit.internal.StartedLog;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatSealer;
import io.countersign.protocol.guard.PairSecret;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heartbeat source process. It sends each of its devices a datagram every period, and
 * occasionally its log head for the devices to record. It receives nothing. Its audit log records
 * its starts and the configuration records it applied. Secrets: its identity and agreement keys.
 */
public final class HeartbeatSource implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSource.class);
  private static final int INCARNATION_BYTES = 16;

  /** The interval at which the log head is sent. */
  private static final Duration HEAD_INTERVAL = Duration.ofSeconds(10);

  /** The interval at which to poll for configuration records between heartbeats. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Endpoint listen;
  private final NodeConfig.HeartbeatPart part;
  private final List<NodeConfig.Target> targets;
  private final String self;
  private final NodeKeys keys;
  private final BeatSealer sealer;
  private final Ring ring;
  private final ConfigPoller records;
  private final Clock clock;
  private final DnsCache addresses;
  private final CounterReservation counters;

  /** The agreement key for which each target's heartbeats are sealed. */
  private final Map<String, Octets> agreements = new HashMap<>();

  /** The last time the log head was sent to each target. */
  private final Map<Endpoint, Duration> headSent = new HashMap<>();

  private final NodeLog log;
  private final HeadSpeaker speaker;

  /** The last send error for each target; empty after a success. */
  private final Map<Endpoint, String> sendErrors = new HashMap<>();

  HeartbeatSource(
      String self,
      Endpoint listen,
      NodeConfig.HeartbeatPart part,
      BeatSealer sealer,
      NodeKeys keys,
      Clock clock,
      DnsCache addresses,
      CounterReservation counters,
      NodeLog log) {
    this.ring = keys.ring();
    this.log = log;
    this.speaker = HeadSpeaker.of(self, keys.identity());
    this.records =
        new ConfigPoller(
            self,
            keys.records(),
            keys.ring(),
            next -> log.commit(List.of(RecordTaker.entry(next.sequence(), next.hash()))));
    this.listen = listen;
    this.part = part;
    this.targets = new ArrayList<>(part.targets());
    this.self = self;
    this.keys = keys;
    this.sealer = sealer;
    this.clock = clock;
    this.addresses = addresses;
    this.counters = counters;
    followNewKeys();
  }

  /**
   * Opens a source and logs its start.
   *
   * @throws IOException if its software cannot be read, or its log is damaged, in use or cannot be
   *     written
   */
  public static HeartbeatSource open(
      NodeConfig config, NodeConfig.HeartbeatPart part, NodeKeys keys, Clock clock)
      throws IOException {
    byte[] incarnation = new byte[INCARNATION_BYTES];
    new SecureRandom().nextBytes(incarnation);
    Ring.Party self = keys.ring().party(config.node()).orElseThrow();
    BeatSealer sealer =
        new BeatSealer(
            config.node(),
            self.serial(),
            Octets.of(incarnation),
            Beat.EPOCH,
            SoftwareHash.ofThisProcess(),
            keys.identity()::sign);
    try {
      // A device may be listed several times, with different addresses.
      for (String name :
          part.targets().stream().map(NodeConfig.Target::device).distinct().toList()) {
        Ring.Party device =
            keys.ring()
                .party(name)
                .orElseThrow(() ->
                    new TlsException(
                        "the ring has no device " + name + ": check heartbeat.targets"));
        sealer.add(name, PairSecret.of(config.ring(), keys.agreement(), device.agreement()));
      }
    } catch (TlsException | IllegalArgumentException | IllegalStateException failed) {
      sealer.close();
      throw failed;
    }
    boolean opened = false;
    try {
      CounterReservation counters = CounterReservation.beside(config.log());
      sealer.startAbove(counters.reserved());
      if (counters.reserved() == 0 && keys.ring().history(config.node()).size() > 1) {
        // The source that this one replaces may have counted ahead of the clock.
        sealer.startAbove(clock.millis() + 2 * CounterReservation.AHEAD);
      }
      NodeLog log = StartedLog.open(config, keys, clock);
      opened = true;
      return new HeartbeatSource(
          config.node(),
          config.common().bind(),
          part,
          sealer,
          keys,
          clock,
          DnsCache.ofThisMachine(config.common().bind().host()),
          counters,
          log);
    } finally {
      if (!opened) {
        sealer.close();
      }
    }
  }

  /**
   * Sends heartbeats until the thread is interrupted, or this source is revoked, moved or replaced.
   * It begins to serve devices that join the ring. A revoked device gets none, so its guard disarms
   * it, and erases it if so configured.
   *
   * @param configured reads the targets again; called while a device that counts on this source has
   *     none
   */
  public void run(Supplier<List<NodeConfig.Target>> configured) throws IOException {
    LOG.info(
        "heartbeat for {} every {} ms",
        part.targets().stream().map(NodeConfig.Target::device).toList(),
        part.period().toMillis());
    try (DatagramChannel channel = DatagramChannel.open()) {
      BeatPort.bind(channel, listen);
      Readiness.report();
      long next = System.nanoTime();
      while (!Thread.currentThread().isInterrupted() && !records.endsThisNode()) {
        records.poll();
        addTargets(configured);
        followNewKeys();
        counters.reserve(Math.max(sealer.highest(), clock.millis()));
        targets.stream()
            .filter(target -> !records.revokes(target.device()))
            .forEach(target -> send(channel, target));
        next += part.period().toNanos();
        if (next - System.nanoTime() <= 0) {
          next = System.nanoTime();
        }
        awaitWatching(next);
      }
    }
  }

  /** Returns the unrevoked devices whose guards count on a source that has no target for them. */
  public static List<String> unserved(Ring ring, String source, List<NodeConfig.Target> targets) {
    return ring.record().guards().stream()
        .filter(guard -> guard.sources().contains(source) && !ring.revokes(guard.device()))
        .map(GuardPolicy::device)
        .filter(device -> targets.stream().noneMatch(target -> target.device().equals(device)))
        .toList();
  }

  private void addTargets(Supplier<List<NodeConfig.Target>> configured) {
    List<String> unserved = unserved(ring, self, targets);
    List<NodeConfig.Target> known = unserved.isEmpty() ? List.of() : configured.get();
    for (String device : unserved) {
      if (targets.addAll(targetsOf(ring, device, known))) {
        Octets agreement = ring.party(device).orElseThrow().agreement();
        sealer.add(device, PairSecret.of(ring.name(), keys.agreement(), agreement));
        sealer.startAbove(sealer.highest());
        LOG.info("heartbeat for {} too", device);
      }
    }
  }

  /** Returns a device's configured targets, or else the one that follows for a site's device. */
  private static List<NodeConfig.Target> targetsOf(
      Ring ring, String device, List<NodeConfig.Target> all) {
    List<NodeConfig.Target> own = all.stream().filter(one -> one.device().equals(device)).toList();
    return own.isEmpty()
        ? RingSites.guardAddress(ring, device).stream()
            .map(address -> new NodeConfig.Target(device, Endpoint.parse(address)))
            .toList()
        : own;
  }

  /** A service keeps its name when it gets new keys. */
  private void followNewKeys() {
    for (NodeConfig.Target target : targets) {
      Octets agreement = ring.party(target.device()).orElseThrow().agreement();
      Octets former = agreements.put(target.device(), agreement);
      if (former != null && !former.equals(agreement)) {
        sealer.replace(target.device(), PairSecret.of(ring.name(), keys.agreement(), agreement));
      }
    }
  }

  /** Waits until the next heartbeat is due, polling for configuration records meanwhile. */
  private void awaitWatching(long next) {
    long pause = next - System.nanoTime();
    while (pause > 0 && !Thread.currentThread().isInterrupted() && !records.endsThisNode()) {
      LockSupport.parkNanos(Math.min(pause, POLL_INTERVAL.toNanos()));
      records.poll();
      pause = next - System.nanoTime();
    }
  }

  /** Sends to one target. An error does not affect other targets, and is logged when it changes. */
  private void send(DatagramChannel channel, NodeConfig.Target target) {
    Optional<InetSocketAddress> address =
        addresses.of(Moves.port(ring, target.device(), target.address()));
    if (address.isEmpty()) {
      return;
    }
    String problem = "";
    for (byte[] datagram : datagrams(target)) {
      try {
        channel.send(ByteBuffer.wrap(datagram), address.get());
      } catch (IOException | UnsupportedAddressTypeException e) {
        problem =
            "cannot send a heartbeat to "
                + target.device()
                + " at "
                + address.get()
                + ": "
                + Causes.of(e);
      }
    }
    String before = sendErrors.put(target.address(), problem);
    if (!problem.isEmpty() && !problem.equals(before)) {
      LOG.warn("{}", problem);
    }
  }

  /** Returns the datagrams in the order of their counters; any other order looks like a replay. */
  private List<byte[]> datagrams(NodeConfig.Target target) {
    List<byte[]> all = new ArrayList<>();
    Duration now = Duration.ofNanos(System.nanoTime());
    Duration sent = headSent.get(target.address());
    if (sent == null || now.minus(sent).compareTo(HEAD_INTERVAL) >= 0) {
      headSent.put(target.address(), now);
      all.add(sealer.head(target.device(), speaker.state(log.head(), now), clock.millis()));
    }
    for (Beat.Kind kind : part.kinds()) {
      all.addAll(beats(target.device(), kind));
    }
    return all;
  }

  /**
   * Returns one heartbeat for each build that the record names, or else that this source allows.
   */
  private List<byte[]> beats(String device, Beat.Kind kind) {
    List<byte[]> all = new ArrayList<>();
    for (Software.Build build : ring.software().builds()) {
      all.add(sealer.beatByRecord(device, kind, clock.millis(), Octets.ofHex(build.hash())));
    }
    if (all.isEmpty()) {
      all.add(sealer.beat(device, kind, clock.millis()));
      for (Octets other : part.software()) {
        all.add(sealer.beat(device, kind, clock.millis(), other));
      }
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    sealer.close();
    log.close();
  }
}
