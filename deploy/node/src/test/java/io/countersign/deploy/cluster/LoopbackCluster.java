package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.cluster.internal.ConnectionLimits;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Nodes of a test ring in this process, with the product's transport, on free loopback ports. */
final class LoopbackCluster implements AutoCloseable {
  static final TestRing KEYS = TestRing.of(2, 2, 2, 2);
  static final String COORDINATOR = TestRing.COORDINATOR;
  static final String DEVICE = "device-1";
  static final String OTHER = "device-2";
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** A system that is terminated does not leave its cluster, like a process that is killed. */
  private static final String ABRUPT =
      "akka.coordinated-shutdown.run-by-actor-system-terminate = off\n";

  private final Path folder;
  private Ring ring;
  private final List<ActorSystem<Void>> systems = new ArrayList<>();
  private Duration handshakeTimeout = Duration.ofMinutes(10);
  private Duration linkTick = Duration.ofMinutes(1);

  LoopbackCluster(Path folder, String host) {
    this.folder = folder;
    Map<String, String> addresses = new HashMap<>();
    for (String name : List.of(COORDINATOR, DEVICE, OTHER)) {
      addresses.put(name, host + ":" + TestPorts.reserve());
    }
    this.ring = forged(p -> with(p, addresses.getOrDefault(p.name(), p.address()), p.tls()));
  }

  /** Makes nodes started from now on pin a reissued certificate for this party's key. */
  void pinReissued(String name) throws CertificateEncodingException {
    Instant now = Instant.now();
    X509Certificate reissued =
        SelfSigned.identity("issuer", now, Duration.ofDays(1))
            .reissue(ring.party(name).orElseThrow().tls(), now.plus(Duration.ofDays(1)));
    String tls = HexFormat.of().formatHex(reissued.getEncoded());
    Ring before = ring;
    ring =
        forged(p ->
            with(
                p,
                before.party(p.name()).orElseThrow().address(),
                p.name().equals(name) ? tls : p.tls()));
  }

  private static Ring forged(UnaryOperator<RingRecord.PartyEntry> change) {
    RingForge forge = new RingForge(KEYS);
    return forge.open(forge.withParties(parties -> parties.stream().map(change).toList()));
  }

  private static RingRecord.PartyEntry with(RingRecord.PartyEntry p, String address, String tls) {
    return new RingRecord.PartyEntry(
        p.name(), p.role(), address, p.identity(), p.agreement(), tls, "", false);
  }

  Ring ring() {
    return ring;
  }

  Endpoint address(String name) {
    return Endpoint.parse(ring.party(name).orElseThrow().address());
  }

  /** Sets the handshake timeout of nodes started from now on. */
  void handshakeTimeout(Duration timeout) {
    handshakeTimeout = timeout;
  }

  /** Sets the pace at which nodes started from now on notice dead connections. */
  void linkTick(Duration tick) {
    linkTick = tick;
  }

  /** The settings of a node whose only seed is the coordinator. */
  ClusterSettings settings(String name) {
    return new ClusterSettings(
        ring.name(),
        address(name),
        ring.party(name).orElseThrow().role(),
        List.of(address(COORDINATOR)));
  }

  /**
   * @param overrides Akka settings, in HOCON
   */
  ActorSystem<Void> start(String name, String overrides, Behavior<Void> guardian)
      throws IOException {
    return start(name, address(name), overrides, guardian);
  }

  ActorSystem<Void> start(String name, Endpoint bind, String overrides, Behavior<Void> guardian)
      throws IOException {
    Path keystore = folder.resolve(name + ".p12");
    Files.write(keystore, KEYS.keystore(name, "of a test".toCharArray()));
    Path passphrase = Files.writeString(folder.resolve(name + ".pass"), "of a test");
    RingTls tls =
        new RingTls(
            TlsKeys.read(keystore, passphrase), ring, PeerPolicy.cluster(ring), Clock.systemUTC());
    ConnectionLimits limits = new ConnectionLimits(handshakeTimeout);
    ActorSystem<Void> system =
        ActorSystem.create(
            guardian,
            ring.name(),
            ActorSystemSetup.create(
                BootstrapSetup.create(
                    ConfigFactory.parseString(ABRUPT + overrides)
                        .withFallback(settings(name).toConfig(bind, AkkaClassLoader.INSTANCE))),
                SSLEngineProviderSetup.create(_ ->
                    new PinnedSslEngineProvider(
                        tls, ClusterSettings.MAXIMUM_FRAME, limits, new LinkWatch(linkTick))),
                new RingSetup(ring)));
    systems.add(system);
    return system;
  }

  static void awaitStatus(ActorSystem<?> system, MemberStatus status) {
    await("status " + status, () -> Cluster.get(system).selfMember().status().equals(status));
  }

  static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(end - System.nanoTime()).as("time left for: " + what).isPositive();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  static void kill(ActorSystem<?> system) {
    system.terminate();
    system
        .getWhenTerminated()
        .toCompletableFuture()
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  @Override
  public void close() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(LoopbackCluster::kill);
  }
}
