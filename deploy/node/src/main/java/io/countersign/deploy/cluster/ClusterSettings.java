package io.countersign.deploy.cluster;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A node's Akka settings. They are built in code, so that no file or environment variable can
 * weaken them: TLS as the only transport, untrusted mode, no Java serialization, bounded frames.
 *
 * @param ring the ring's name, also used for the actor system
 * @param listen the address at which other nodes reach this one
 * @param role this node's role
 * @param seeds the seed nodes, in order
 */
public record ClusterSettings(String ring, Endpoint listen, Role role, List<Endpoint> seeds) {
  /** The maximum frame size between nodes: one encrypted envelope plus its addressing. */
  public static final int MAXIMUM_FRAME = SealedEnvelope.MAX_OCTETS + 64 * 1024;

  /** The path of the actor that answers liveness probes. */
  static final String PRESENCE_PATH = "/user/presence";

  /** The path of the actor that answers membership queries. */
  static final String MEMBER_PATH = PRESENCE_PATH + "/" + Presence.MEMBER;

  /**
   * The normal timeout for downing an unreachable node. It can be long enough for a machine that
   * starts all nodes on few cores, because a single restarted node replaces its old incarnation at
   * once, and parties detect silence by their own deadlines.
   */
  static final Duration STABLE_AFTER = Duration.ofSeconds(60);

  /** The shorter downing timeout, used while a restarted node waits to rejoin. */
  static final Duration STABLE_AFTER_AWAITED = Duration.ofSeconds(5);

  /**
   * The scheduler's tick. Each tick wakes a thread even when idle, and only a coordinator has
   * timers that delay requests.
   */
  private static final String TIMERS = "100 ms";

  private static final String EXACT_TIMERS = "20 ms";

  /** The time for which a restarted coordinator looks for its cluster before forming a new one. */
  private static final String COORDINATOR_SEED_TIMEOUT = "8 s";

  /** The interval between other nodes' attempts to join. */
  private static final String SEED_TIMEOUT = "3 s";

  private static final String FIXED =
      """
      akka {
        loglevel = "INFO"
        loggers = ["akka.event.slf4j.Slf4jLogger"]
        logging-filter = "akka.event.slf4j.Slf4jLoggingFilter"
        log-config-on-start = off
        log-dead-letters = off
        log-dead-letters-during-shutdown = off
        jvm-exit-on-fatal-error = on
        jvm-shutdown-hooks = on
        # Unused, and initialising it takes a tenth of a node's start-up time.
        java-flight-recorder.enabled = off
        io.dns.inet-address.provider-object = "io.countersign.deploy.cluster.internal.RoutedDns"
        actor {
          provider = cluster
          allow-java-serialization = off
          warn-about-java-serializer-usage = on
          serializers.countersign-parcel = "io.countersign.deploy.cluster.ParcelSerializer"
          serialization-bindings."io.countersign.deploy.cluster.Parcel" = countersign-parcel
          # Nodes do not run the cluster receptionist: any member could write to its replicated data.
          typed.library-extensions = []
          serializers.akka-data-replication = "io.countersign.deploy.cluster.internal.DiscardingSerializer"
          serialization-bindings."akka.cluster.ddata.Replicator$ReplicatorMessage" = none
          # Akka's Jackson serializers (ids 31 to 33) decompress their input without a size limit.
          serializers.jackson-json = "io.countersign.deploy.cluster.internal.DisabledSerializer"
          serializers.jackson-cbor = "io.countersign.deploy.cluster.internal.DisabledSerializer"
          serializers.jackson-cbor-264 = "io.countersign.deploy.cluster.internal.DisabledSerializer"
          # Lets an actor process a whole batch before it yields its thread.
          default-dispatcher.throughput = 64
          default-dispatcher.executor = "io.countersign.deploy.cluster.internal.FreshTasks"
          default-dispatcher.fork-join-executor { parallelism-min = 1, parallelism-factor = 0.5, parallelism-max = 4 }
          internal-dispatcher = "akka.actor.default-dispatcher"
          deployment."/cluster/core/daemon".mailbox = akka.actor.mailbox.gossip
          mailbox.gossip.mailbox-type = "io.countersign.deploy.cluster.GossipMailbox"
        }
        remote {
          use-dispatcher = "akka.actor.default-dispatcher"
          artery {
            enabled = on
            transport = tls-tcp
            untrusted-mode = on
            # The default of 3 s ends a node that starts on a busy machine.
            bind.bind-timeout = 60 s
            trusted-selection-paths = [
              "/system/cluster/core/daemon"
              "/system/cluster/heartbeatReceiver"
              "/user/presence"
              "/user/presence/member"
            ]
            advanced {
              use-dispatcher = "akka.actor.default-dispatcher"
              use-control-stream-dispatcher = "akka.actor.default-dispatcher"
              buffer-pool-size = 8
              inbound-lanes = 1
              outbound-lanes = 1
              outbound-message-queue-size = 1024
              handshake-timeout = 30 s
              # Doubles three times, then resets, so a restarted node is reconnected within a second.
              outbound-restart-backoff = 100 ms
              # A peer can make a stream fail, and by default Akka ends the node after five failures.
              inbound-max-restarts = 1000000
              outbound-max-restarts = 1000000
              # FrameFilter reads actor paths and manifests, so peers must spell them out.
              compression { actor-refs.max = off, manifests.max = off }
              quarantine-idle-outbound-after = 1 h
              shutdown-flush-timeout = 300 ms
              tcp.connection-timeout = 10 s
            }
          }
        }
        cluster {
          downing-provider-class = "io.countersign.deploy.cluster.CoordinatorDowning"
          jmx.enabled = off
          # A tick shorter than the node's would make the cluster run its own scheduler thread.
          scheduler.tick-duration = 100 ms
          retry-unsuccessful-join-after = 1 s
          shutdown-after-unsuccessful-join-seed-nodes = off
          gossip-interval = 1 s
          leader-actions-interval = 1 s
          unreachable-nodes-reaper-interval = 1 s
          allow-weakly-up-members = 1 s
          run-coordinated-shutdown-when-down = on
          # Keeps the gossip below MembershipFilter.MAX_GOSSIP while nodes restart in a loop.
          prune-gossip-tombstones-after = 2 h
          # Names settings that must be equal on all nodes; none of ours are.
          configuration-compatibility-check.enforce-on-join = off
          # For each attempt to join, both sides would copy all of these and then discard them.
          configuration-compatibility-check.sensitive-config-paths.countersign = [
            "akka.actor", "akka.io", "akka.persistence", "akka.remote", "akka.serialization"
            "akka.stream", "akka.coordinated-shutdown", "countersign", "jdbc", "slick", "ssl-config"
          ]
          # Downing is slow, so heartbeats can be infrequent. At the default rate they are most
          # of an idle node's CPU use. A member is unreachable after the sum of these two times.
          failure-detector {
            heartbeat-interval = 8 s
            acceptable-heartbeat-pause = 16 s
            expected-response-after = 4 s
            threshold = 8.0
          }
        }
        coordinated-shutdown {
          exit-jvm = off
          run-by-jvm-shutdown-hook = on
          default-phase-timeout = 2 s
          phases {
            cluster-sharding-shutdown-region.timeout = 1 s
            cluster-leave.timeout = 1 s
            cluster-exiting.timeout = 2 s
            cluster-exiting-done.timeout = 1 s
            cluster-shutdown.timeout = 1 s
          }
        }
      }
      """;

  public ClusterSettings {
    seeds = List.copyOf(seeds);
  }

  /** Formats an endpoint as an Akka address. */
  String address(Endpoint endpoint) {
    return "akka://" + ring + "@" + endpoint;
  }

  /** Returns the configured addresses of the cluster's nodes, by party name. */
  public Map<String, Address> addresses(Ring members) {
    return members.parties().stream()
        .filter(members::isInCluster)
        .collect(
            Collectors.toMap(
                Ring.Party::name,
                party -> AddressFromURIString.parse(address(Endpoint.parse(party.address())))));
  }

  /**
   * Returns the settings for an actor system with this class loader, with only the libraries'
   * defaults as fallback.
   *
   * @param bind the local address of the node's socket, which differs from {@link #listen} behind
   *     NAT, a port mapping or a load balancer
   */
  public Config toConfig(Endpoint bind, AkkaClassLoader loader) {
    String seedNodes =
        seeds.stream()
            .map(this::address)
            .map(ConfigUtil::quoteString)
            .collect(Collectors.joining(","));
    String own =
        """
        akka.remote.artery.canonical { hostname = %s, port = %d }
        akka.remote.artery.bind { hostname = %s, port = %d }
        akka.remote.artery.advanced.maximum-frame-size = %d
        akka.scheduler.tick-duration = %s
        akka.cluster.seed-node-timeout = %s
        akka.cluster.roles = [%s]
        akka.cluster.seed-nodes = [%s]
        """
            .formatted(
                ConfigUtil.quoteString(listen.host()),
                listen.port(),
                ConfigUtil.quoteString(bind.host()),
                bind.port(),
                MAXIMUM_FRAME,
                role == Role.COORDINATOR ? EXACT_TIMERS : TIMERS,
                role == Role.COORDINATOR ? COORDINATOR_SEED_TIMEOUT : SEED_TIMEOUT,
                ConfigUtil.quoteString(role.label()),
                seedNodes);
    return ConfigFactory.parseString(own)
        .withFallback(ConfigFactory.parseString(FIXED))
        .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
        .resolve();
  }

  /** Loads the defaults that this class loader shows into their cache. */
  public static void readDefaults(AkkaClassLoader loader) {
    var _ = ConfigFactory.defaultReferenceUnresolved(loader);
  }
}
