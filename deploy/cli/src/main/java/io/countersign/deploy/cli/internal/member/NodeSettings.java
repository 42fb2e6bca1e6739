package io.countersign.deploy.cli.internal.member;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.internal.host.ConfigFile;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.coordinator.shared.Database;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteOperators;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for those settings of a node that the ring's records do not hold. */
final class NodeSettings {
  @Option(
      names = "--operators",
      paramLabel = "NAME",
      split = ",",
      description = "For a satellite: the approvers who may switch devices off and on.")
  private List<String> operators = List.of();

  @Option(
      names = "--operators-needed",
      paramLabel = "N",
      description = "How many of them must agree (default: 1).")
  private int needed = 1;

  @Option(
      names = "--target",
      paramLabel = "DEVICE=HOST:PORT",
      description = "For a heartbeat source: where a device's guard listens. May be repeated.")
  private Map<String, String> targets = new LinkedHashMap<>();

  @Option(
      names = "--database-url",
      paramLabel = "URL",
      description = "For a coordinator or service: JDBC URL of the shared PostgreSQL database.")
  private String url = "";

  @Option(
      names = "--database-user",
      paramLabel = "NAME",
      description = "Database user (default: countersign).")
  private String user = "countersign";

  @Option(
      names = "--database-password-file",
      paramLabel = "FILE",
      description = "File whose first line is that user's password.")
  private @Nullable Path password;

  @Option(
      names = "--held-keys",
      paramLabel = "HOST:PORT",
      description = "For an agents' node: hold people's keys, and serve their cards here.")
  private String heldKeys = "";

  @Mixin private ConsoleSettings console = new ConsoleSettings();

  /** Returns true if an option for a node of this role was given. */
  boolean isFor(Role role) {
    return switch (role) {
      case SATELLITE -> !operators.isEmpty();
      case HEARTBEAT -> !targets.isEmpty();
      case COORDINATOR, SERVICE -> !url.isEmpty();
      case AGENTS -> !heldKeys.isEmpty() || console.isGiven();
      default -> false;
    };
  }

  /** Uses another node's database, unless one was given. */
  void defaultTo(NodeConfig.DatabasePart database) {
    if (url.isEmpty()) {
      url = database.url();
      user = database.user();
      password = database.passwordFile();
    }
  }

  /** Checks the given options against the ring. */
  void check(Ring ring) {
    for (String name : operators) {
      require(
          ring.agent(name).isPresent(),
          "--operators: the ring has no approver '" + Name.printable(name) + "'");
    }
    if (!operators.isEmpty()) {
      SatelliteOperators unused = new SatelliteOperators(operators, needed);
    }
    if (!heldKeys.isEmpty()) {
      JoinRequest.endpoint(heldKeys);
    }
    console.check(ring);
    targets.forEach(
        (device, address) -> {
          require(
              ring.guard(device).isPresent(),
              "--target: '" + Name.printable(device) + "' is not a device with a guard");
          JoinRequest.endpoint(address);
        });
    require(
        url.isEmpty() == (password == null) && (url.isEmpty() || url.startsWith(Database.SCHEME)),
        "a database needs --database-url jdbc:postgresql://HOST:5432/NAME and"
            + " --database-password-file");
  }

  /**
   * Checks that the options are enough for a new node.
   *
   * @param coordinators their number in the ring, with the new ones
   */
  void requireComplete(Role role, int coordinators) {
    require(
        role != Role.SATELLITE || isFor(role),
        "a satellite needs --operators NAME[,NAME]: the approvers who may switch devices off and"
            + " on");
    require(
        role != Role.COORDINATOR || coordinators == 1 || isFor(role),
        "several coordinators share a PostgreSQL database: add --database-url and"
            + " --database-password-file");
  }

  /**
   * Gives a new heartbeat source a target for every guarded device whose address is known.
   *
   * @param known addresses by device, which the options override
   */
  void completeTargets(Ring ring, String source, Map<String, String> known) {
    for (GuardPolicy guard : ring.record().guards()) {
      String device = guard.device();
      Optional.ofNullable(known.get(device))
          .ifPresent(address -> targets.putIfAbsent(device, address));
      require(
          targets.containsKey(device) || ring.revokes(device) || !guard.sources().contains(source),
          "it is not known where %s listens for heartbeats: add --target %s=HOST:PORT, with device.guard.listen of its node.conf"
              .formatted(device, device));
    }
  }

  /** Puts the options for this role into a node's configuration. */
  void applyTo(ConfigFile config, Role role) throws IOException {
    if (!isFor(role)) {
      return;
    }
    if (role == Role.SATELLITE) {
      config.set(
          "satellite.operators",
          operators.stream()
              .map(ConfigUtil::quoteString)
              .collect(Collectors.joining(", ", "[", "]")));
      config.set("satellite.operators-needed", Integer.toString(needed));
    } else if (role == Role.AGENTS) {
      if (!heldKeys.isEmpty()) {
        putHeldKeys(config, Endpoint.parse(heldKeys));
      }
      console.applyTo(config);
    } else if (role == Role.HEARTBEAT) {
      putTargets(config, targets);
    } else {
      copySecret(
          Objects.requireNonNull(password),
          PrivateFiles.folder(config.folder().resolve("keys")).resolve("database.password"));
      config.set(
          role.label() + ".database",
          "{ url = %s, user = %s, password-file = keys/database.password }"
              .formatted(ConfigUtil.quoteString(url), ConfigUtil.quoteString(user)));
    }
  }

  static void putHeldKeys(ConfigFile config, Endpoint listen) {
    String at = "{ " + ConfigFile.fields(listen) + " }";
    if (config.has("held-keys")) {
      config.set("held-keys.listen", at);
    } else {
      config.set("held-keys", "{ listen = %s, folder = %s }".formatted(at, HeldFolder.NAME));
    }
  }

  /** Adds or replaces a heartbeat source's targets, given as addresses by device. */
  static void putTargets(ConfigFile config, Map<String, String> targets) {
    Map<String, String> all = config.objects("heartbeat.targets", "device");
    targets.forEach(
        (device, address) ->
            all.put(
                device,
                "{ device = \"%s\", %s }"
                    .formatted(device, ConfigFile.fields(Endpoint.parse(address)))));
    config.set("heartbeat.targets", List.copyOf(all.values()));
  }

  /** Copies a secret file, replacing the target atomically. */
  static void copySecret(Path from, Path to) throws IOException {
    byte[] secret = SecretFile.read(from);
    try {
      DurableFiles.replace(to, secret);
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  private static void require(boolean holds, String sentence) {
    if (!holds) {
      throw new CommandFailure(ExitCode.LOCAL, sentence);
    }
  }
}
