package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.findings.ClockFindings;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ClockOffset;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares this machine's clock with the coordinators', for a machine that cannot log in to their
 * API. It reads the {@code Date} header of an anonymous call, so its findings are unauthenticated.
 */
public final class ClockSurvey {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private ClockSurvey() {}

  /**
   * Returns a finding if this machine's clock differs from that of each coordinator that answers.
   */
  public static List<Finding> of(Ring ring, Predicate<String> shouldAsk)
      throws InterruptedException {
    List<Finding> found = List.of();
    for (Ring.Party party : ring.inForce(Role.COORDINATOR)) {
      Optional<ClockOffset> offset = shouldAsk.test(party.name()) ? ask(party) : Optional.empty();
      if (offset.isPresent()) {
        if (!offset.get().exceedsLimit()) {
          return List.of();
        }
        found = List.of(finding(ring, party, offset.get(), Instant.now()));
      }
    }
    return found;
  }

  /**
   * Returns the finding for two clocks that differ. It blames the coordinator if its time is before
   * the start of one of the ring's certificates, and otherwise this machine.
   */
  public static Finding finding(Ring ring, Ring.Party coordinator, ClockOffset own, Instant now) {
    Instant theirs = now.minusSeconds(own.aheadSeconds());
    return ring.parties().stream()
            .anyMatch(party -> theirs.isBefore(party.tls().getNotBefore().toInstant()))
        ? ClockFindings.of(ring, new ClockOffset(coordinator.name(), 0).relativeTo(own), own.name())
        : ClockFindings.of(ring, own, Wording.subject(coordinator));
  }

  private static Optional<ClockOffset> ask(Ring.Party coordinator) throws InterruptedException {
    Endpoint api = Site.usualApi(Endpoint.parse(coordinator.address()));
    var connection =
        new CoordinatorConnection(coordinator.name(), api.toString(), UnjudgedTls.client());
    try {
      byte[] _ = connection.send("/v1/challenge", TIMEOUT, HttpRequest.Builder::GET);
    } catch (ClientException e) {
      if (e.status() == 0) {
        return Optional.empty();
      }
    }
    return Optional.of(connection.clockOffset());
  }
}
