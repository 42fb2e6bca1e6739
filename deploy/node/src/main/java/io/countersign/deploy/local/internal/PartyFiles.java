package io.countersign.deploy.local.internal;

import io.countersign.coordinator.journal.JournalFile;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.MarkFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.device.DeviceLog;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The keys and the configuration file of a party that joins an existing ring. */
public final class PartyFiles {
  private PartyFiles() {}

  /**
   * Generates a party's keys. The TLS certificate carries the identity key's proof of possession.
   *
   * @param hosts additional names for the TLS certificate
   * @param brought the file of an identity key to use instead of a new one
   */
  public static void createKeys(
      String name,
      List<String> hosts,
      Path keys,
      Optional<Path> brought,
      Instant now,
      Duration validity)
      throws IOException {
    PartyKeys.create(name, hosts, keys, now, validity, new SecureRandom());
    if (brought.isPresent()) {
      byte[] pem = SecretFile.read(brought.get());
      try {
        ProtectedFiles.replace(keys.resolve("identity.pem"), pem);
      } finally {
        Arrays.fill(pem, (byte) 0);
      }
    }
    char[] passphrase = Secrets.chars(keys.resolve("tls.passphrase"));
    try (IdentitySigner identity = identity(keys)) {
      SelfSigned tls =
          SelfSigned.create(
              name, passphrase, now.minusSeconds(60), validity, hosts, Optional.of(identity));
      DurableFiles.replace(keys.resolve("tls.p12"), tls.keystore().toByteArray());
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }

  /** Opens the identity key in a directory of keys. The caller closes it. */
  public static IdentitySigner identity(Path keys) throws IOException {
    return PartyKeys.readIdentity(keys.resolve("identity.pem"));
  }

  /**
   * Returns the text of a party's {@code node.conf} or {@code client.conf}, with empty lists of
   * cards, heartbeat targets and operators.
   *
   * @param apis API addresses by coordinator; for a guarded device or service, also its own
   *     heartbeat address
   */
  public static String config(Ring ring, Ring.Party party, Map<String, Endpoint> apis) {
    String name = party.name();
    Octets pin = ring.genesis();
    Supplier<Endpoint> listen = () -> Endpoint.parse(party.address());
    return switch (party.role()) {
      case REQUESTER -> ConfigText.client(ring.name(), name, pin, apis);
      case SERVICE -> ConfigText.service(ring.name(), name, pin, listen.get(), apis);
      case AGENTS -> ConfigText.agents(ring.name(), name, pin, listen.get(), List.of());
      case COORDINATOR ->
          ConfigText.coordinator(
              ring.name(), name, pin, listen.get(), Objects.requireNonNull(apis.get(name)));
      case MESSAGE_SERVER -> ConfigText.messageServer(ring.name(), name, pin, listen.get());
      case SATELLITE -> ConfigText.satellite(ring.name(), name, pin, listen.get(), List.of());
      case HEARTBEAT ->
          ConfigText.heartbeat(ring.name(), name, pin, listen.get(), period(ring), List.of());
      case DEVICE ->
          ConfigText.device(
              ring.name(),
              name,
              pin,
              listen.get(),
              ring.messageServerOf(name).isPresent(),
              ConfigText.guard(Optional.ofNullable(apis.get(name))));
    };
  }

  /** Creates the empty share directory of a device, and its passphrase unless there is one. */
  public static void createVault(Path folder) throws IOException {
    PrivateFiles.folder(folder.resolve("shares"));
    Path file = folder.resolve("keys").resolve("shares.passphrase");
    if (Files.notExists(file) || Files.size(file) == 0) {
      Files.deleteIfExists(file);
      char[] passphrase = PartyKeys.passphrase(new SecureRandom());
      try {
        PartyKeys.secret(file, passphrase);
      } finally {
        Arrays.fill(passphrase, '\0');
      }
    }
  }

  /**
   * Creates a node's audit log, and any journal or guard state. Only installation does this: a node
   * that has lost them must not start new ones.
   */
  public static void createState(
      Path folder, String name, Role role, boolean guarded, IdentitySigner identity, Clock clock)
      throws IOException {
    Path log = folder.resolve("log");
    if (role == Role.DEVICE) {
      DeviceLog.create(log, name, identity, clock);
      if (guarded) {
        new MarkFile(PrivateFiles.folder(folder.resolve("guard")), name, identity)
            .create(BootClock.ofThisMachine(clock).get());
      }
    } else if (role != Role.REQUESTER) {
      NodeLog.create(log, LogOwners.of(name, identity), clock).close();
    }
    if (role == Role.SERVICE) {
      PrivateFiles.folder(folder.resolve("service"));
    }
    if (role == Role.COORDINATOR) {
      JournalFile.open(PrivateFiles.folder(folder.resolve("journal")), clock).close();
    }
  }

  /** Returns a period at which the strictest device gets five heartbeats within its limit. */
  private static Duration period(Ring ring) {
    return Duration.ofMillis(
        ring.record().guards().stream()
            .mapToLong(guard -> guard.disarmAfterMillis() / 5)
            .reduce(1000, Math::min));
  }
}
