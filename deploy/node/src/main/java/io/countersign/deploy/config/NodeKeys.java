package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The ring's configuration and a party's own keys, loaded and checked against each other before
 * startup.
 *
 * <p>Secrets: the identity key, a node's agreement key and the TLS key. {@link #close} erases the
 * first two.
 */
public final class NodeKeys implements AutoCloseable {
  private final Ring ring;
  private final IdentitySigner identity;
  private final @Nullable AgreementKey agreement;
  private final TlsKeys tls;
  private final RecordFolder records;

  private NodeKeys(
      Ring ring,
      RecordFolder records,
      IdentitySigner identity,
      @Nullable AgreementKey agreement,
      TlsKeys tls) {
    this.ring = ring;
    this.records = records;
    this.identity = identity;
    this.agreement = agreement;
    this.tls = tls;
  }

  /**
   * A party's name and the paths of its configuration record and keys.
   *
   * @param agreement a node's agreement key; null for a client, which sends no envelopes
   */
  public record Sources(
      String ring,
      String party,
      Path recordFile,
      Octets recordPin,
      Path identity,
      @Nullable Path agreement,
      NodeConfig.TlsFiles tls) {
    /** Returns the sources in a node's configuration. */
    public static Sources of(NodeConfig config) {
      return new Sources(
          config.ring(),
          config.node(),
          config.recordFile(),
          config.recordPin(),
          config.identity(),
          config.agreement(),
          config.tls());
    }
  }

  /**
   * Opens a node's keys, and also checks its role and address against the configuration record.
   *
   * @throws ConfigException listing every mismatch
   */
  public static NodeKeys open(NodeConfig config, Clock clock) {
    return open(config, VerifiedRecords.OWN, clock);
  }

  /** As {@link #open(NodeConfig, Clock)}, for a diagnosis. The records' type is internal. */
  public static NodeKeys open(NodeConfig config, VerifiedRecords known, Clock clock) {
    Problems problems = new Problems();
    CompletableFuture<TlsKeys> tls = startReading(config.tls());
    Ring ring = record(Sources.of(config), known::read, problems);
    if (ring != null) {
      ring.party(config.node()).ifPresent(party -> checkNode(config, ring, party, problems));
      checkShape(config, ring, problems);
    }
    return open(Sources.of(config), ring, tls, problems, clock);
  }

  /**
   * Opens the keys of any party.
   *
   * @throws ConfigException listing every mismatch
   */
  public static NodeKeys open(Sources sources, Clock clock) {
    return open(sources, VerifiedRecords.OWN, clock);
  }

  /** As {@link #open(Sources, Clock)}, for a diagnosis. The records' type is internal. */
  public static NodeKeys open(Sources sources, VerifiedRecords known, Clock clock) {
    return openWith(sources, known::read, clock);
  }

  /**
   * Opens a requester's keys, and verifies only the records after its cached or pinned state.
   *
   * @throws ConfigException listing every mismatch
   */
  public static NodeKeys openCached(Path clientConf, Clock clock) {
    NodeConfigReader.Requester requester = NodeConfigReader.readRequester(clientConf);
    Sources sources = requester.config().sources();
    StateCache cache =
        new StateCache(clientConf, sources.recordFile(), sources.recordPin(), requester.state());
    return openWith(sources, (first, pin) -> cache.load(), clock);
  }

  private interface Loader {
    Ring load(Path first, Octets pin) throws IOException;
  }

  private static NodeKeys openWith(Sources sources, Loader loader, Clock clock) {
    Problems problems = new Problems();
    CompletableFuture<TlsKeys> tls = startReading(sources.tls());
    Ring ring = record(sources, loader, problems);
    if (ring != null && ring.revokes(sources.party())) {
      problems.add(sources.party() + " is revoked: no node of the ring would answer it");
    }
    return open(sources, ring, tls, problems, clock);
  }

  public Ring ring() {
    return ring;
  }

  /** Returns this party's store of the configuration records after record 0. */
  public RecordFolder records() {
    return records;
  }

  public IdentitySigner identity() {
    return identity;
  }

  /**
   * Returns a node's agreement key.
   *
   * @throws IllegalStateException for a client
   */
  public AgreementKey agreement() {
    if (agreement == null) {
      throw new IllegalStateException("a client has no agreement key");
    }
    return agreement;
  }

  public TlsKeys tls() {
    return tls;
  }

  @Override
  public void close() {
    identity.close();
    if (agreement != null) {
      agreement.close();
    }
  }

  @Override
  public String toString() {
    return "NodeKeys[redacted]";
  }

  private static NodeKeys open(
      Sources sources,
      @Nullable Ring ring,
      CompletableFuture<TlsKeys> reading,
      Problems problems,
      Clock clock) {
    IdentitySigner identity =
        key("identity key", sources.identity(), problems, IdentitySigner::fromPem);
    AgreementKey agreement =
        sources.agreement() == null
            ? null
            : key("agreement key", sources.agreement(), problems, AgreementKey::fromPem);
    TlsKeys tls = tls(reading, problems);
    if (ring != null) {
      ring.party(sources.party())
          .ifPresentOrElse(
              party -> {
                if (identity != null && isReplaced(ring, party, identity)) {
                  problems.add(
                      "a configuration record replaced the keys of "
                          + party.name()
                          + ": run 'countersign node install' with the welcome file where the new"
                          + " keys were made");
                  return;
                }
                checkKeys(party, identity, sources, problems);
                checkTls(ring, party, tls, problems);
                checkAgreement(party, agreement, sources, problems);
              },
              () ->
                  problems.add(
                      "ring "
                          + ring.name()
                          + " has no party "
                          + sources.party()
                          + ": check the setting node or requester"));
    }
    if (tls != null && ring != null) {
      tls.inForce(ring)
          .ifPresent(own -> checkValidity(own.certificate(), clock.instant(), problems));
    }
    if (ring == null || identity == null || tls == null || !problems.isEmpty()) {
      if (identity != null) {
        identity.close();
      }
      if (agreement != null) {
        agreement.close();
      }
      problems.throwIfAny("This node's keys do not match its ring");
      throw new IllegalStateException("validation failed without reporting a problem");
    }
    RecordFolder records = RecordFolder.beside(sources.recordFile());
    return new NodeKeys(ring, records, identity, agreement, tls);
  }

  private static @Nullable Ring record(Sources sources, Loader loader, Problems problems) {
    try {
      Ring ring = loader.load(sources.recordFile(), sources.recordPin());
      if (!ring.name().equals(sources.ring())) {
        problems.add(
            "the record is of ring " + ring.name() + ", the configuration says " + sources.ring());
      }
      return ring;
    } catch (EvidenceException | CheckFailed e) {
      problems.add(
          "ring record "
              + sources.recordFile()
              + ": "
              + e.getMessage()
              + ": restore the record that the ceremony wrote, or correct record.sha256");
    } catch (IOException e) {
      problems.add("ring record " + sources.recordFile() + " cannot be read: " + Causes.of(e));
    }
    return null;
  }

  /**
   * Checks the database, message server and guard settings against the configuration record, so
   * that editing {@code node.conf} cannot remove a guard.
   */
  private static void checkShape(NodeConfig config, Ring ring, Problems problems) {
    if (config.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      int all = ring.inForce(Role.COORDINATOR).size();
      if (all > 1 && coordinator.database().isEmpty()) {
        problems.add(
            "the ring has "
                + all
                + " coordinators, which share a PostgreSQL database: give it in"
                + " coordinator.database { url, user, password-file }, the same for all of them;"
                + " 'countersign node configure' does that");
      }
      SchedulingNames.check(coordinator.scheduling(), ring, problems);
    }
    if (config.part() instanceof NodeConfig.DevicePart device) {
      if (device.split() && ring.messageServerOf(config.node()).isEmpty()) {
        problems.add(
            "device.split is on, but the record lists no message server of this device: set"
                + " it to off");
      }
      checkGuard(config, ring, device.guard().isPresent(), "listen and folder", problems);
    }
    if (config.part() instanceof NodeConfig.ServicePart service) {
      checkGuard(config, ring, service.guard().isPresent(), "listen", problems);
    }
  }

  private static void checkGuard(
      NodeConfig config, Ring ring, boolean set, String keys, Problems problems) {
    if (ring.guard(config.node()).isPresent() != set) {
      String role = config.role().label();
      problems.add(
          set
              ? "%s.guard is set, but the ring's record gives this %s no guard: remove it"
                  .formatted(role, role)
              : "%s.guard is missing, but the ring's record gives this %s a guard: add it, with %s"
                  .formatted(role, role, keys));
    }
  }

  private static void checkNode(NodeConfig config, Ring ring, Ring.Party party, Problems problems) {
    if (party.role() != config.role()) {
      problems.add(
          "role is " + config.role().label() + ", the record says " + party.role().label());
    }
    // A former address is accepted, because the node follows the record.
    if (ring.history(party.name()).stream()
        .noneMatch(was -> was.address().equals(config.listen().toString()))) {
      problems.add(
          "listen is "
              + config.listen()
              + ", the record says "
              + party.address()
              + ": others would look for this node there");
    }
  }

  private static boolean isReplaced(Ring ring, Ring.Party party, IdentitySigner identity) {
    String own = identity.publicKey().serial();
    return !own.equals(party.serial())
        && ring.history(party.name()).stream().anyMatch(was -> was.serial().equals(own));
  }

  private static void checkKeys(
      Ring.Party party, @Nullable IdentitySigner identity, Sources sources, Problems problems) {
    if (identity != null && !identity.publicKey().serial().equals(party.serial())) {
      problems.add(
          "identity key "
              + sources.identity()
              + " has serial "
              + identity.publicKey().serial()
              + ", the record says "
              + party.serial());
    }
  }

  private static void checkTls(
      Ring ring, Ring.Party party, @Nullable TlsKeys tls, Problems problems) {
    if (tls == null) {
      return;
    }
    Optional<TlsIdentity> own = tls.inForce(ring);
    boolean fits =
        own.map(TlsIdentity::certificate)
            .filter(c -> c.equals(party.tls()) || party.formerTls().filter(c::equals).isPresent())
            .isPresent();
    if (!fits) {
      problems.add(
          "no certificate in "
              + tls.keystore()
              + " or beside it is the one that the current configuration record pins");
    }
  }

  /**
   * Rejects a certificate that is not yet valid. An expired one is accepted, because the node must
   * run for the ring to renew it.
   */
  private static void checkValidity(X509Certificate certificate, Instant now, Problems problems) {
    Instant from = certificate.getNotBefore().toInstant();
    if (now.isBefore(from)) {
      problems.time(
          "the TLS certificate is valid from " + from + ", now is " + now + ": set the clock");
    }
  }

  private static void checkAgreement(
      Ring.Party party, @Nullable AgreementKey agreement, Sources sources, Problems problems) {
    if (agreement != null && !Octets.of(agreement.spki()).equals(party.agreement())) {
      problems.add(
          "agreement key " + sources.agreement() + " is not the one that the record lists");
    }
  }

  private static <K> @Nullable K key(
      String what, Path file, Problems problems, Function<byte[], K> read) {
    byte[] pem = new byte[0];
    try {
      pem = SecretFile.read(file);
      return read.apply(pem);
    } catch (IllegalArgumentException e) {
      problems.add(what + " " + file + ": " + e.getMessage());
    } catch (IOException e) {
      problems.add(what + " " + file + " cannot be read: " + Causes.of(e));
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
    return null;
  }

  /** Opening a key store takes a tenth of a second, in which the records can be verified. */
  private static CompletableFuture<TlsKeys> startReading(NodeConfig.TlsFiles files) {
    return CompletableFuture.supplyAsync(
        () -> TlsKeys.read(files.keystore(), files.passphraseFile()));
  }

  private static @Nullable TlsKeys tls(CompletableFuture<TlsKeys> reading, Problems problems) {
    try {
      return reading.join();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof TlsException unreadable)) {
        throw e.getCause() instanceof RuntimeException other ? other : e;
      }
      problems.add(String.valueOf(unreadable.getMessage()));
      return null;
    }
  }
}
