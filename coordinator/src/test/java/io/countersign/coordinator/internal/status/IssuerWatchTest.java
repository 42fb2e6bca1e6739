package io.countersign.coordinator.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.findings.IssuerFindings;
import io.countersign.protocol.evidence.OidcIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IssuerWatchTest {
  private final List<Runnable> background = new ArrayList<>();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private Map<String, String> pinned = Map.of("a", "01");
  private Map<String, String> published = pinned;
  private final IssuerWatch watch = new IssuerWatch(background::add, () -> now);

  @BeforeEach
  void connect() {
    watch.use(issuer -> {
      if (published.isEmpty()) {
        throw new IOException("it cannot be reached");
      }
      return published;
    });
  }

  private List<String> found() {
    OidcIdentity identity = new OidcIdentity("https://issuer.test", pinned, Map.of());
    return IssuerFindings.of(watch.issuers(Map.of("pipeline", identity))).stream()
        .map(one -> one.cause() + " " + one.state().label())
        .toList();
  }

  private List<String> foundAfter(Duration time) {
    now = now.plus(time);
    found();
    background.forEach(Runnable::run);
    background.clear();
    return found();
  }

  @Test
  void askingNeverWaitsAndSeldomFetches() {
    assertThat(found()).containsExactly("issuer-keys-unknown unknown");
    found();
    assertThat(background).hasSize(1);
    assertThat(foundAfter(Duration.ZERO)).isEmpty();
    published = Map.of("b", "02");
    assertThat(foundAfter(IssuerWatch.REFRESH.minusSeconds(1))).isEmpty();
    assertThat(foundAfter(Duration.ofSeconds(1))).containsExactly("issuer-key-unpinned needs-step");
  }

  @Test
  void anotherKeyUnderAPinnedIdNeedsAStepUntilItIsPinned() {
    published = Map.of("a", "02");
    assertThat(foundAfter(Duration.ZERO)).containsExactly("issuer-key-unpinned needs-step");
    published = Map.of("a", "03");
    pinned = published;
    assertThat(foundAfter(Duration.ZERO)).isEmpty();
  }

  @Test
  void aWithdrawnKeyIsAdvice() {
    pinned = Map.of("a", "01", "b", "02");
    assertThat(foundAfter(Duration.ZERO)).containsExactly("issuer-key-withdrawn advice");
  }

  @Test
  void anOldOrFailedAnswerIsUnknown() {
    assertThat(foundAfter(Duration.ZERO)).isEmpty();
    now = now.plus(Duration.ofDays(1));
    assertThat(found()).containsExactly("issuer-keys-unknown unknown");
    published = Map.of();
    assertThat(foundAfter(Duration.ZERO)).containsExactly("issuer-keys-unknown unknown");
    published = pinned;
    assertThat(foundAfter(IssuerWatch.RETRY)).isEmpty();
  }
}
