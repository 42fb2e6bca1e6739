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
 * Akka's settings of a node, made by program so that no file or environment variable loosens them:
 * TLS as the only transport, untrusted mode, no Java serialization, bounded frames.
 *
 * @param ring name of the ring, which names the actor system too
 * @param listen where this node is reached
 * @param role of this node
 * @param seeds addresses to join by, in order
 */
public record ClusterSettings(String ring, Endpoint listen, Role role, List<Endpoint> seeds) {
  /** Longest frame between nodes: one sealed message and its address. */
  public static final int MAXIMUM_FRAME = SealedEnvelope.MAX_OCTETS + 64 * 1024;

  /** Path of the actor that answers whether this process is alive. */
  static final String PRESENCE_PATH = "/user/presence";

  /** Path of the one that answers whether it is a member of a cluster. */
  static final String MEMBER_PATH = PRESENCE_PATH + "/" + Presence.MEMBER;

  /**
   * After which unreachable nodes are downed by the coordinator while nothing waits for it: a node
   * that comes back alone replaces its old life at once, and parties notice silence by their own
   * deadlines. So it is long enough for a machine that starts all nodes on few cores.
   */
  static final Duration STABLE_AFTER = Duration.ofSeconds(60);

  /** As before, while another node waits to come back: it waits for these to be downed. */
  static final Duration STABLE_AFTER_AWAITED = Duration.ofSeconds(5);

  /**
   * How exact a node's timers are. At rest each look at them wakes a thread; only a coordinator has
   * timers for which a request waits.
   */
  private static final String TIMERS = "100 ms";

  private static final String EXACT_TIMERS = "20 ms";

  /** A coordinator that comes back looks for its ring this long before it begins a new one. */
  private static final String BEGINS_ANEW = "8 s";

  /** How often the others ask to join. */
  private static final String ASKS_AGAIN = "3 s";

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
        # Nobody records flights here, and to begin with it is a tenth of what the start of a node costs.
        java-flight-recorder.enabled = off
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
          # An actor works through a parcel before the next has its turn.
          default-dispatcher.throughput = 64
          default-dispatcher.fork-join-executor { parallelism-min = 1, parallelism-factor = 0.5, parallelism-max = 4 }
          internal-dispatcher = "akka.actor.default-dispatcher"
        }
        remote {
          use-dispatcher = "akka.actor.default-dispatcher"
          artery {
            enabled = on
            transport = tls-tcp
            untrusted-mode = on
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
              # Doubled three times, then begun anew: a node that comes back is called within a second.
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
          # With a shorter one than the node has, the cluster keeps a thread of its own awake.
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
          # Nobody is downed in a hurry, so nobody need be asked in a hurry: these messages were most
          # of what a node at rest costs.
          failure-detector {
            heartbeat-interval = 4 s
            acceptable-heartbeat-pause = 20 s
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

  /** The node's address as Akka writes it. */
  String address(Endpoint endpoint) {
    return "akka://" + ring + "@" + endpoint;
  }

  /** Where the ring's record says that its nodes are, by their names. */
  public Map<String, Address> addresses(Ring members) {
    return members.parties().stream()
        .filter(members::isInCluster)
        .collect(
            Collectors.toMap(
                Ring.Party::name,
                party -> AddressFromURIString.parse(address(Endpoint.parse(party.address())))));
  }

  /** The settings, over the libraries' own defaults only. */
  public Config toConfig() {
    return toConfig(listen);
  }

  /**
   * The settings of a node that others reach through NAT, a port mapping or a load balancer.
   *
   * @param bind the local address of its socket
   */
  public Config toConfig(Endpoint bind) {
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
                role == Role.COORDINATOR ? BEGINS_ANEW : ASKS_AGAIN,
                ConfigUtil.quoteString(role.label()),
                seedNodes);
    return ConfigFactory.parseString(own)
        .withFallback(ConfigFactory.parseString(FIXED))
        .withFallback(defaults())
        .resolve();
  }

  /** Reads the libraries' own defaults, which are kept. */
  public static void readDefaults() {
    Config unused = defaults();
  }

  private static Config defaults() {
    return ConfigFactory.defaultReferenceUnresolved(AkkaClassLoader.INSTANCE);
  }
}
