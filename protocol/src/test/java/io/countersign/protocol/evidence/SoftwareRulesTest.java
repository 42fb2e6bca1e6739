package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

class SoftwareRulesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Software.Build OLD = Software.Build.running("a".repeat(64));
  private static final Software.Build NEW =
      new Software.Build("b".repeat(64), "1.0", "c".repeat(64), 7);

  private final Ring ring = MADE.freshRing();

  private void name(Software.Build... builds) {
    new TestPeople(MADE)
        .take(ring, RingChange.of(ring).policy(p -> p.with(new Software(List.of(builds)))));
  }

  @Test
  void aRecordAllowsExactlyItsBuildsAndNeverNoneAgain() {
    assertThat(ring.software().excludes(OLD.hash())).isFalse();
    name(NEW, OLD);
    assertThat(ring.formatVersion()).isEqualTo(3);
    assertThat(ring.software().builds()).containsExactly(NEW, OLD);
    name(NEW);
    assertThat(ring.software().excludes(OLD.hash())).isTrue();
    assertThatThrownBy(() -> name()).hasMessageContaining("no build any more");
  }

  @Test
  void malformedBuildsAreRefused() {
    assertThatThrownBy(() -> name(OLD)).hasMessageContaining("tarball");
    assertThatThrownBy(() -> name(NEW, NEW)).hasMessageContaining("twice");
    assertThatThrownBy(() -> name(NEW, Software.Build.running("ab")))
        .hasMessageContaining("64 hex");
    assertThatThrownBy(() -> name(new Software.Build(NEW.hash(), "../1", NEW.tarball(), 7)))
        .hasMessageContaining("version");
  }
}
