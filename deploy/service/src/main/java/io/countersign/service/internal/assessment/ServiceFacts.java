package io.countersign.service.internal.assessment;

import io.countersign.protocol.internal.licence.Statement;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.FetchedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a service knows of itself.
 *
 * @param folder its private directory
 * @param onSite true if systemd runs it as a user of its own
 * @param noPolicy why no policy is in force
 * @param auditHalted why the audit log takes no entries
 * @param unconfirmed the time since a coordinator confirmed its record
 * @param confirmWithin the time after which it stops serving without that
 * @param dualControl empty while no policy is in force
 * @param issuers those of workloads whose keys it cannot fetch
 */
public record ServiceFacts(
    String node,
    Path folder,
    boolean onSite,
    Stage stage,
    Optional<String> noPolicy,
    Optional<String> auditHalted,
    Duration unconfirmed,
    Duration confirmWithin,
    StoreFacts store,
    Optional<Certificate> certificate,
    Optional<CriticalSettings.Report> dualControl,
    List<FetchedKeys.Failure> issuers,
    List<Ending> licences) {

  /** A published licence or latest statement that ends soon, or is over. */
  public record Ending(Statement statement, boolean over) {}

  /**
   * @param reason why it is sealed, or what its unsealing waits for
   * @param blocked true if an unsealing would fail or wait for that reason
   * @param revoked true if the ring refuses its requests
   */
  public record Stage(State state, String reason, boolean blocked, boolean revoked) {}

  /**
   * The TLS certificate in use.
   *
   * @param generated true if the service made it
   */
  public record Certificate(Instant end, Duration left, boolean generated) {}
}
