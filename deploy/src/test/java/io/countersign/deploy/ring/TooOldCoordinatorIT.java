package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.hosts.survey.RingFacts;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.deploy.client.ApiClient;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The assessment of {@code status} and {@code doctor} beside a coordinator before 0.8.0. */
class TooOldCoordinatorIT {
  private volatile Set<String> lacking = Set.of();

  private ApiServer.Handler withoutRoutes(ApiServer.Handler api) {
    return request ->
        api.answer(
            lacking.contains(request.path())
                ? ServedRing.redirected(request, "/v1/unknown")
                : request);
  }

  private static List<Finding> tooOld(ServedRing ring) throws InterruptedException {
    ApiClient api = new ApiClient(ring.access.coordinators());
    return Assessment.of(
            RingFacts.read(
                api, ring.access.ring(), Clock.systemUTC(), Duration.ofSeconds(30), () -> {}))
        .findings()
        .stream()
        .filter(finding -> finding.has(FindingCause.NODE_TOO_OLD))
        .toList();
  }

  @Test
  void itIsNamedWithTheCureAlthoughItLacksOtherRoutesToo(@TempDir Path folder) throws Exception {
    try (ServedRing ring = new ServedRing(folder, this::withoutRoutes)) {
      assertThat(tooOld(ring)).isEmpty();

      lacking = Set.of("/v1/coordinators", "/v1/oversight", "/v1/signs", "/v1/archiving");

      assertThat(tooOld(ring))
          .singleElement()
          .satisfies(finding -> {
            assertThat(finding.state().isFault()).isTrue();
            assertThat(finding.text()).startsWith("coordinator-1 runs a release before 0.8.0");
            assertThat(finding.cure().getFirst().action())
                .contains("0.8.0 first, or stop all its nodes");
          });
    }
  }
}
