package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.config.internal.KeyReader;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The ring's configuration and a party's own keys, loaded and checked against each other before
 * startup.
 *
 * <p>Secrets: the identity key, a node's agreement key and the TLS key. {@link #close} erases the
 * first two.
 */
public final class NodeKeys implements AutoCloseable {
  private final OwnKeys keys;

  private NodeKeys(OwnKeys keys) {
    this.keys = keys;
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
      KeyFiles.Tls tls) {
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
    ProblemList problems = new ProblemList();
    return require(
        KeyReader.ofNode(
            config.common(), known, ring -> checkShape(config, ring, problems), problems, clock),
        problems);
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

  public Ring ring() {
    return keys.ring();
  }

  /** Returns this party's store of the configuration records after record 0. */
  public RecordFolder records() {
    return keys.records();
  }

  public IdentitySigner identity() {
    return keys.identity();
  }

  /**
   * Returns a node's agreement key.
   *
   * @throws IllegalStateException for a client
   */
  public AgreementKey agreement() {
    return keys.agreement();
  }

  public TlsKeys tls() {
    return keys.tls();
  }

  /** Returns the same keys for the code that all roles share. Their type is internal. */
  public OwnKeys own() {
    return keys;
  }

  @Override
  public void close() {
    keys.close();
  }

  @Override
  public String toString() {
    return "NodeKeys[redacted]";
  }

  private static NodeKeys openWith(Sources sources, KeyReader.Loader loader, Clock clock) {
    ProblemList problems = new ProblemList();
    KeyFiles files =
        new KeyFiles(
            sources.ring(),
            sources.party(),
            sources.recordFile(),
            sources.recordPin(),
            sources.identity(),
            sources.agreement(),
            sources.tls());
    return require(KeyReader.ofParty(files, loader, problems, clock), problems);
  }

  private static NodeKeys require(Optional<OwnKeys> keys, ProblemList problems) {
    return new NodeKeys(keys.orElseThrow(() -> ConfigException.of(KeyReader.HEADING, problems)));
  }

  /**
   * Checks the scheduling, message server and guard settings against the configuration record, so
   * that editing {@code node.conf} cannot remove a guard.
   */
  private static void checkShape(NodeConfig config, Ring ring, ProblemList problems) {
    if (config.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      SchedulingNames.check(coordinator.scheduling(), ring, problems);
    }
    if (config.part() instanceof NodeConfig.DevicePart) {
      KeyReader.checkDevice(config.device(), ring, problems);
    }
    if (config.part() instanceof NodeConfig.ServicePart service) {
      KeyReader.checkGuard(config.common(), ring, service.guard().isPresent(), "listen", problems);
    }
  }
}
