package io.countersign.admin.internal.hosts;

import static io.countersign.admin.internal.Mistakes.require;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.coordinator.shared.Database;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteOperators;
import io.countersign.protocol.internal.record.RingSites;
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

/**
 * The settings of a node that the ring's records do not hold. An empty one is left as it is.
 *
 * @param operators the approvers who may switch a satellite
 * @param needed how many of them must agree
 * @param targets a heartbeat source's addresses, by device
 * @param url the JDBC URL of the shared database
 * @param password the file with the database user's password
 * @param heldKeys where an approvers' node serves held keys
 */
public record NodeSettings(
    List<String> operators,
    int needed,
    Map<String, String> targets,
    String url,
    String user,
    @Nullable Path password,
    String heldKeys,
    ConsoleSettings console) {
  public static final NodeSettings NONE =
      new NodeSettings(List.of(), 1, Map.of(), "", "", null, "", ConsoleSettings.at(""));

  public static final String DATABASE_OPTIONS =
      "a database needs --database-url jdbc:postgresql://HOST:5432/NAME and --database-password-file";

  /** Returns true if a setting for a node of this role was given. */
  public boolean isFor(Role role) {
    return switch (role) {
      case SATELLITE -> !operators.isEmpty();
      case HEARTBEAT -> !targets.isEmpty();
      case COORDINATOR, SERVICE -> !url.isEmpty();
      case AGENTS -> !heldKeys.isEmpty() || console.isGiven();
      default -> false;
    };
  }

  /** Uses another node's database, unless one was given. */
  public NodeSettings orDatabase(NodeConfig.DatabasePart database) {
    return url.isEmpty()
        ? new NodeSettings(
            operators,
            needed,
            targets,
            database.url(),
            database.user(),
            database.passwordFile(),
            heldKeys,
            console)
        : this;
  }

  /** Checks the given settings against the ring. */
  public void check(Ring ring) {
    for (String name : operators) {
      require(
          ring.agent(name).isPresent(),
          "--operators: the ring has no approver '" + Name.printable(name) + "'");
    }
    if (!operators.isEmpty()) {
      var _ = new SatelliteOperators(operators, needed);
    }
    if (!heldKeys.isEmpty()) {
      JoinRequest.endpoint(heldKeys);
    }
    console.check(ring);
    targets.forEach((device, address) -> {
      require(
          ring.guard(device).isPresent(),
          "--target: '" + Name.printable(device) + "' is not a device with a guard");
      JoinRequest.endpoint(address);
    });
    require(
        url.isEmpty() == (password == null) && (url.isEmpty() || url.startsWith(Database.SCHEME)),
        DATABASE_OPTIONS);
  }

  /** Checks that the settings are enough for a new node. */
  public void requireComplete(Role role) {
    require(
        role != Role.SATELLITE || isFor(role),
        "a satellite needs --operators NAME[,NAME]: the approvers who may switch devices off and"
            + " on");
  }

  /**
   * Gives a new heartbeat source a target for every guarded device whose address is known.
   *
   * @param known addresses by device, which the settings override
   */
  public NodeSettings withKnownTargets(Ring ring, String source, Map<String, String> known) {
    Map<String, String> all = new LinkedHashMap<>(targets);
    for (GuardPolicy guard : ring.record().guards()) {
      String device = guard.device();
      Optional.ofNullable(known.get(device))
          .or(() -> RingSites.guardAddress(ring, device))
          .ifPresent(address -> all.putIfAbsent(device, address));
      require(
          all.containsKey(device) || ring.revokes(device) || !guard.sources().contains(source),
          "it is not known where %s listens for heartbeats: add --target %s=HOST:PORT, with device.guard.listen of its node.conf"
              .formatted(device, device));
    }
    return new NodeSettings(operators, needed, all, url, user, password, heldKeys, console);
  }

  /** Puts the settings for this role into a node's configuration. */
  public void applyTo(ConfigFile config, Role role, Listener listener) throws IOException {
    if (!isFor(role)) {
      return;
    }
    switch (role) {
      case Role.SATELLITE -> {
        config.set(
            "satellite.operators",
            operators.stream()
                .map(ConfigUtil::quoteString)
                .collect(Collectors.joining(", ", "[", "]")));
        config.set("satellite.operators-needed", Integer.toString(needed));
      }
      case Role.AGENTS -> {
        if (!heldKeys.isEmpty()) {
          putHeldKeys(config, Endpoint.parse(heldKeys));
        }
        console.applyTo(config, listener);
      }
      case Role.HEARTBEAT -> putTargets(config, targets);
      default -> {
        copySecret(
            Objects.requireNonNull(password),
            PrivateFiles.folder(config.folder().resolve("keys")).resolve("database.password"));
        config.remove("coordinator.peers");
        config.set(
            role.label() + ".database",
            "{ url = %s, user = %s, password-file = keys/database.password }"
                .formatted(ConfigUtil.quoteString(url), ConfigUtil.quoteString(user)));
      }
    }
  }

  public static void putHeldKeys(ConfigFile config, Endpoint listen) {
    String at = "{ " + ConfigFile.fields(listen) + " }";
    if (config.has("held-keys")) {
      config.set("held-keys.listen", at);
    } else {
      config.set("held-keys", "{ listen = %s, folder = %s }".formatted(at, HeldFolder.NAME));
    }
  }

  /** Adds or replaces a heartbeat source's targets, given as addresses by device. */
  public static void putTargets(ConfigFile config, Map<String, String> targets) {
    Map<String, String> all = config.objects("heartbeat.targets", "device");
    targets.forEach((device, address) ->
        all.put(
            device,
            "{ device = \"%s\", %s }"
                .formatted(device, ConfigFile.fields(Endpoint.parse(address)))));
    config.set("heartbeat.targets", List.copyOf(all.values()));
  }

  /** Copies a secret file, replacing the target atomically. */
  public static void copySecret(Path from, Path to) throws IOException {
    byte[] secret = SecretFile.read(from);
    try {
      ProtectedFiles.replace(to, secret);
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }
}
