package io.countersign.deploy.config;

import io.countersign.agent.Card;
import io.countersign.agent.PinFile;
import io.countersign.coordinator.Scheduling;
import io.countersign.coordinator.shared.Database;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.deploy.tls.Secrets;
import io.countersign.device.LockOutPolicy;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.SatelliteOperators;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * The contents of a {@code node.conf}, with absolute paths, as read by {@link NodeConfigReader}. It
 * names secret files but holds no secret, and the modules below {@code deploy} never see it. See
 * {@code docs/reference/configuration.md}.
 *
 * @param common the settings that every role has
 * @param part the role-specific settings
 * @param apiBind the local address of a coordinator's API; if empty, {@link CoordinatorPart#api}
 */
public record NodeConfig(CommonConfig common, Part part, Optional<Endpoint> apiBind) {
  /** Wraps what a device reads without this type, which refers to the code of every role. */
  public static NodeConfig of(DeviceConfig device) {
    CommonConfig common = device.common();
    Part part =
        new DevicePart(
            device.shares(),
            device.passphrase(),
            device.engine(),
            common.isBehindMessageServer(),
            device.lockOut(),
            device.guard());
    return new NodeConfig(common, part, Optional.empty());
  }

  /** Returns the settings of a node whose role is device. */
  public DeviceConfig device() {
    DevicePart device = (DevicePart) part;
    return new DeviceConfig(
        common,
        device.shares(),
        device.passphrase(),
        device.engine(),
        device.lockOut(),
        device.guard());
  }

  public String ring() {
    return common.ring();
  }

  public String node() {
    return common.node();
  }

  public Path recordFile() {
    return common.recordFile();
  }

  public Octets recordPin() {
    return common.recordPin();
  }

  public Endpoint listen() {
    return common.listen();
  }

  public Path identity() {
    return common.identity();
  }

  public Path agreement() {
    return common.agreement();
  }

  public KeyFiles.Tls tls() {
    return common.tls();
  }

  public Path log() {
    return common.log();
  }

  public Duration retention() {
    return common.retention();
  }

  public Role role() {
    return common.role();
  }

  /** The role-specific settings. */
  public sealed interface Part
      permits DevicePart,
          AgentsPart,
          CoordinatorPart,
          HeartbeatPart,
          SatellitePart,
          MessageServerPart,
          ServicePart {}

  /**
   * The settings of a crypto service. Its HTTPS API is at {@link NodeConfig#listen}.
   *
   * @param folder holds the policy in force, the embedded storage and a generated certificate
   * @param api the coordinators that it calls
   * @param url the origin at which callers reach it, if that is not its address in the record
   * @param tls empty for a self-signed certificate in the folder
   * @param database shared with the other services of its domain; replaces the embedded storage
   * @param guard the local UDP address for heartbeats, present exactly if the configuration record
   *     gives the service a guard
   */
  public record ServicePart(
      Path folder,
      List<ClientConfig.Coordinator> api,
      Optional<URI> url,
      Optional<PemFiles> tls,
      Optional<DatabasePart> database,
      Optional<Endpoint> guard,
      Blocks blocks)
      implements Part {
    public ServicePart {
      api = List.copyOf(api);
    }

    /** Reads the block {@code logon}, {@code keys} or {@code audit}: see {@link Blocks#read}. */
    public <T> T block(String name, BiFunction<Section, ProblemList, T> reader) {
      return blocks.read(name, reader);
    }
  }

  /** Blocks of settings that another module reads. */
  public interface Blocks {
    /**
     * Reads a block. An absent one is empty.
     *
     * @throws ConfigException listing its problems, such as keys that the reader did not ask for
     */
    <T> T read(String name, BiFunction<Section, ProblemList, T> reader);
  }

  /**
   * The settings of a signing device.
   *
   * @param shares directory of its share files
   * @param passphrase the place of the shares' passphrase
   * @param engine {@code auto}, {@code openssl}, {@code conscrypt} or {@code java}
   * @param split true if its message server is a separate node, which connects to {@link
   *     NodeConfig#listen}
   * @param lockOut the policy for locking out misbehaving senders
   * @param guard present exactly if the configuration record gives the device a guard
   */
  public record DevicePart(
      Path shares,
      PassphraseSource passphrase,
      String engine,
      boolean split,
      LockOutPolicy lockOut,
      Optional<DeviceConfig.Guard> guard)
      implements Part {

    /** Returns the passphrase's file, or the empty path if a credential or token holds it. */
    public Path passphraseFile() {
      return passphrase.plainFile().orElse(Path.of(""));
    }
  }

  /**
   * The settings of a heartbeat source. It sends from the UDP address {@link NodeConfig#listen}.
   *
   * @param period the interval between heartbeats to one device
   * @param kinds the kinds of heartbeat to send, one or both
   * @param targets the devices
   * @param software SHA-256 hashes of software that devices may run besides the source's own,
   *     during an upgrade
   */
  public record HeartbeatPart(
      Duration period, List<Beat.Kind> kinds, List<Target> targets, List<Octets> software)
      implements Part {
    public HeartbeatPart {
      software = List.copyOf(software);
      kinds = List.copyOf(kinds);
      targets = List.copyOf(targets);
    }
  }

  /**
   * The settings of a satellite. It answers queries at the UDP address {@link NodeConfig#listen}.
   *
   * @param operators the agents who may switch devices off and on
   */
  public record SatellitePart(SatelliteOperators operators) implements Part {}

  /** A device and the address of its guard. */
  public record Target(String device, Endpoint address) {}

  /**
   * The settings of a message server. The configuration record names its device and that device's
   * address.
   *
   * @param lockOut the policy for locking out misbehaving senders
   */
  public record MessageServerPart(LockOutPolicy lockOut) implements Part {}

  /**
   * The settings of an approvers' node, which hosts cards.
   *
   * @param people agents who keep their own cards and decide in person
   */
  public record AgentsPart(
      List<CardFiles> cards,
      List<String> people,
      Optional<HeldKeys> heldKeys,
      Optional<Console> console)
      implements Part {
    /** Creates the settings of a node that serves no web console. */
    public AgentsPart(List<CardFiles> cards, List<String> people, Optional<HeldKeys> heldKeys) {
      this(cards, people, heldKeys, Optional.empty());
    }

    /** Creates the settings of a node that holds no keys for people. */
    public AgentsPart(List<CardFiles> cards, List<String> people) {
      this(cards, people, Optional.empty());
    }

    public AgentsPart {
      cards = List.copyOf(cards);
      people = List.copyOf(people);
    }
  }

  /**
   * The held-key service of an approvers' node.
   *
   * @param listen the local address of its HTTPS listener
   * @param folder holds the wrapped keys and the invitations
   */
  public record HeldKeys(Endpoint listen, Path folder) {}

  /**
   * The web console of an approvers' node.
   *
   * @param url the origin at which browsers reach it
   * @param listen the local address of its HTTPS listener
   * @param folder holds the wrapped keys and the invitations
   * @param api the coordinators to which it relays
   * @param tls empty for a self-signed certificate in the folder
   */
  public record Console(
      URI url,
      Endpoint listen,
      Path folder,
      List<ClientConfig.Coordinator> api,
      Optional<PemFiles> tls) {
    public Console {
      api = List.copyOf(api);
    }
  }

  /** The PEM files of a certificate chain and its private key. */
  public record PemFiles(Path certificate, Path key) {}

  /**
   * A hosted card.
   *
   * @param agent the agent's name
   * @param card PKCS#12 file with the user key
   * @param pinFile holds the card's PIN
   * @param policy {@code auto} or {@code refuse}
   */
  public record CardFiles(String agent, Path card, Path pinFile, String policy) {
    /**
     * Unlocks the card. The caller closes it.
     *
     * @throws io.countersign.agent.CardException if it cannot be unlocked
     */
    public Card open() {
      char[] pin = PinFile.read(pinFile);
      try {
        return Card.open(card, agent, pin);
      } finally {
        Arrays.fill(pin, '\0');
      }
    }
  }

  /**
   * The settings of a coordinator.
   *
   * @param api the address of the {@code /v1} API
   * @param journal directory of the embedded journal
   * @param voteDeadline time after which a signer that has not voted counts as unresponsive
   * @param database shared with the other coordinators; replaces the embedded journal
   * @param scheduling priorities of requests and preferred devices
   * @param tokens true if clients without a certificate may use an access token
   * @param proxies the addresses that may name their client with the PROXY protocol
   * @param peers the API addresses of other coordinators, where those are not the usual ones
   */
  public record CoordinatorPart(
      Endpoint api,
      Path journal,
      Duration voteDeadline,
      Optional<DatabasePart> database,
      Scheduling scheduling,
      boolean tokens,
      Set<InetAddress> proxies,
      Map<String, Endpoint> peers)
      implements Part {}

  /**
   * A PostgreSQL database.
   *
   * @param url the JDBC URL
   * @param passwordFile holds the user's password
   */
  public record DatabasePart(String url, String user, Path passwordFile) {
    /**
     * Returns a handle to the database with a fresh incarnation id.
     *
     * @throws io.countersign.deploy.tls.TlsException if the password file holds no password
     */
    public Database open() {
      char[] password = Secrets.chars(passwordFile);
      try {
        return new Database(url, user, new String(password), UUID.randomUUID().toString());
      } finally {
        Arrays.fill(password, '\0');
      }
    }
  }
}
