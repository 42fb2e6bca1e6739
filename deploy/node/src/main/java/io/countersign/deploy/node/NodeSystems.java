package io.countersign.deploy.node;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteTransportException;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.cluster.AkkaClassLoader;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.cluster.PinnedSslEngineProvider;
import io.countersign.deploy.cluster.RingSetup;
import io.countersign.deploy.cluster.Seeds;
import io.countersign.deploy.cluster.internal.QuietStart;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.link.LinkServer;
import io.countersign.deploy.node.internal.RejoiningCluster;
import io.countersign.deploy.node.internal.SharedNode;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a role's actor systems. A coordinator runs inside its cluster member, and restarts to
 * rejoin: all its state is on disk. Every other role has a local system, which outlives its
 * connections.
 */
final class NodeSystems {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSystems.class);

  private final CommonConfig config;
  private final OwnKeys keys;
  private final Ring ring;
  private final Clock clock;
  private final ActorSystemSetup extra;
  private final MemberCrashes crashes;
  private final Optional<SharedNode> shared = SharedNode.current();

  NodeSystems(CommonConfig config, OwnKeys keys, Clock clock, ActorSystemSetup extra) {
    this.config = config;
    this.keys = keys;
    this.ring = keys.ring();
    this.clock = clock;
    this.extra = extra;
    this.crashes = new MemberCrashes(clock);
  }

  /**
   * Returns when the role has stopped.
   *
   * @param guardian gives the role's root actor
   * @throws IOException if the node cannot listen
   */
  void run(NodePart part, Function<NodeTransport, Behavior<Void>> guardian) throws IOException {
    ClusterSettings settings = settings(part.foundsCluster());
    Config local =
        ConfigFactory.parseString("akka.actor.provider = local").withFallback(part.settings());
    shared.ifPresent(SharedNode::awaitTurn);
    // A coordinator, or a device behind a message server, reports readiness itself once it listens.
    if (config.role() == Role.COORDINATOR) {
      endOf(start(guardian.apply(cluster(settings)), part.settings(), settings)).join();
    } else if (config.isBehindMessageServer()) {
      endOf(start(guardian.apply(link()), local, settings)).join();
    } else {
      try (RejoiningCluster cluster = new RejoiningCluster(party -> member(party::apply))) {
        CompletableFuture<?> end =
            endOf(start(guardian.apply(NodeTransport.through(cluster, crashes)), local, settings));
        Readiness.report();
        cluster.rejoinUntil(end);
      }
    }
  }

  private CompletableFuture<?> endOf(ActorSystem<Void> role) {
    shared.ifPresent(node -> node.started(role::terminate));
    return role.getWhenTerminated().toCompletableFuture();
  }

  /** Starts a member whose seeds are those of the current record. */
  private ActorSystem<Void> member(NodePart forwarder) throws IOException {
    ClusterSettings settings = settings(false);
    return start(
        Behaviors.setup(context -> {
          cluster(settings).admit(context, forwarder, context.getSystem()::terminate);
          return crashes.counting();
        }),
        // A stopping member would print an unformatted warning for each connection.
        ConfigFactory.parseString("akka.stdout-loglevel = OFF"),
        settings);
  }

  private ClusterSettings settings(boolean founds) {
    List<Endpoint> seeds = founds ? List.of(config.listen()) : Seeds.of(ring, config.node());
    return new ClusterSettings(config.ring(), config.listen(), config.role(), seeds);
  }

  private NodeTransport cluster(ClusterSettings settings) {
    List<Endpoint> coordinators =
        ring.parties(Role.COORDINATOR).stream()
            .filter(party -> !party.name().equals(config.node()))
            .map(party -> Endpoint.parse(party.address()))
            .toList();
    return NodeTransport.cluster(config.node(), settings, ring, coordinators);
  }

  private NodeTransport link() {
    PeerPolicy policy =
        PeerPolicy.link(ring, config.node())
            .telling(refused -> LOG.warn("rejected a connection: {}", refused.getMessage()));
    RingTls tls = new RingTls(keys.tls(), ring, policy, clock);
    return NodeTransport.link(new LinkServer(tls, config.bind()), config.bind());
  }

  private ActorSystem<Void> start(Behavior<Void> guardian, Config own, ClusterSettings settings)
      throws IOException {
    RingTls tls = new RingTls(keys.tls(), ring, PeerPolicy.cluster(ring), clock);
    AkkaClassLoader loader = AkkaClassLoader.of(config.role());
    Config akka =
        own.withFallback(shared.map(SharedNode::settings).orElseGet(ConfigFactory::empty))
            .withFallback(QuietStart.settings(config.role(), clock.instant()))
            .withFallback(settings.toConfig(config.bind(), loader));
    ActorSystemSetup setup =
        extra
            .and(BootstrapSetup.create(akka).withClassloader(loader))
            .and(
                SSLEngineProviderSetup.create(
                    system -> new PinnedSslEngineProvider(tls, ClusterSettings.MAXIMUM_FRAME)))
            .and(new RingSetup(ring));
    try {
      return create(guardian, setup);
    } catch (RemoteTransportException | CompletionException | TimeoutException e) {
      throw new IOException(
          "the node cannot listen at "
              + config.bind()
              + ": "
              + e.getMessage()
              + ". Stop the program that uses the port; or, if the address is not this machine's,"
              + " add bind { host = \"0.0.0.0\" } to node.conf",
          e);
    }
  }

  /**
   * Creates the actor system, and declares the checked exception that Akka throws undeclared when
   * it cannot bind.
   */
  private ActorSystem<Void> create(Behavior<Void> guardian, ActorSystemSetup setup)
      throws TimeoutException {
    return ActorSystem.create(guardian, config.ring(), setup);
  }
}
