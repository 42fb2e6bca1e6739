package io.countersign.service.internal.assessment;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.service.internal.logon.FetchedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings that {@code ServiceLivesIT} does not reach. */
class ServiceAssessmentTest {
  private static final StoreFacts WHOLE =
      new StoreFacts(
          true,
          true,
          false,
          Optional.of(
              new StoreFacts.Keys(
                  1, false, false, List.of(), false, 0, List.of(), Map.of(), List.of())));
  private static final ServiceFacts.Stage RUNNING =
      new ServiceFacts.Stage(State.RUNNING, "", false, false);

  private final List<ServiceFacts.Ending> licences = new ArrayList<>();

  private ServiceAssessment of(
      ServiceFacts.Stage stage,
      StoreFacts store,
      int days,
      boolean generated,
      FetchedKeys.Failure... issuers) {
    return ServiceAssessment.of(
        new ServiceFacts(
            "one",
            Path.of("service"),
            /* onSite= */ true,
            stage,
            Optional.empty(),
            Optional.empty(),
            Duration.ZERO,
            Duration.ofMinutes(15),
            store,
            Optional.of(
                new ServiceFacts.Certificate(Instant.EPOCH, Duration.ofDays(days), generated)),
            Optional.empty(),
            List.of(issuers),
            licences));
  }

  @ParameterizedTest
  @CsvSource({
    "91, true, ''",
    "90, true, certificate-expires",
    "30, false, ''",
    "21, false, certificate-expires",
    "-1, false, certificate-expired"
  })
  void aCertificatesEndIsAnnounced(int days, boolean generated, String cause) {
    List<Finding> found = of(RUNNING, WHOLE, days, generated).findings();

    assertThat(found.stream().map(Finding::cause).collect(Collectors.joining())).isEqualTo(cause);
  }

  @Test
  void aReleasesEndIsAnnouncedAndItsProductIsNamedOnlyToOperators() {
    Latest latest = new Latest(1, "ring", "pump", new Version("2"), "0".repeat(64), 1, 60);
    licences.addAll(
        List.of(new ServiceFacts.Ending(latest, false), new ServiceFacts.Ending(latest, true)));
    ServiceAssessment found = of(RUNNING, WHOLE, 999, true);
    assertThat(found.findings())
        .extracting(Finding::cause)
        .containsExactly("release-expired", "release-expires");
    assertThat(found.findings().get(0).sentence()).contains("latest pump 2");
    assertThat(found.reason()).contains("expired").doesNotContain("pump");
  }

  @Test
  void anIssuersOutageIsAFaultOnceItsKeysAreGoneAndIsNamedOnlyToOperators() {
    ServiceAssessment found =
        of(
            RUNNING,
            WHOLE,
            999,
            true,
            new FetchedKeys.Failure("https://a.example", "status 503", Optional.of(Instant.EPOCH)),
            new FetchedKeys.Failure("https://b.example", "no connection", Optional.empty()));

    assertThat(found.findings())
        .map(Finding::state)
        .containsExactly(Finding.State.NEEDS_STEP, Finding.State.ADVICE);
    assertThat(found.findings().get(0).sentence()).contains("b.example (no connection)");
    assertThat(found.reason()).contains("cannot log on").doesNotContain("example");
  }

  @Test
  void aStoresCuresAreAsTheyAreTypedOnASite() {
    StoreFacts.Keys keys =
        new StoreFacts.Keys(
            1, false, true, List.of("b1"), false, 0, List.of(), Map.of(), List.of());

    assertThat(
            of(RUNNING, new StoreFacts(false, true, false, Optional.of(keys)), 999, true)
                .findings())
        .flatMap(Finding::cure)
        .map(step -> step.on() + ": " + step.shell())
        .containsSubsequence(
            "one: sudo countersign backup restore FILE --store-only service/earlier-stores/b1",
            "administrator: countersign backup one",
            "one: sudo countersign backup seal one --output backup");
    assertThat(of(RUNNING, new StoreFacts(false, true, true, Optional.empty()), 9, true).findings())
        .flatMap(Finding::cure)
        .map(Step::line)
        .contains("sudo systemctl restart countersign@one")
        .anyMatch(line -> line.contains("'sudo journalctl -u countersign@one'"))
        .anyMatch(line -> line.contains("'sudo -u countersign rm service/"));
  }

  @Test
  void keysThatWereNotReadAreUnknown() {
    assertThat(
            of(RUNNING, new StoreFacts(false, true, false, Optional.empty()), 999, true).findings())
        .map(Finding::state)
        .containsExactly(Finding.State.UNKNOWN);
  }

  @Test
  void unsealingIsAdvisedOnlyWhereItCanSucceed() {
    StoreFacts away = new StoreFacts(true, false, false, Optional.empty());

    assertThat(
            of(new ServiceFacts.Stage(State.SEALED, "revoked", false, true), WHOLE, 999, true)
                .reason())
        .contains("another service")
        .doesNotContain("unseal");
    assertThat(
            of(new ServiceFacts.Stage(State.SEALED, "started", false, false), away, 999, true)
                .findings())
        .singleElement()
        .extracting(Finding::sentence)
        .asString()
        .containsSubsequence("start the database", "service unseal");
  }
}
