package io.countersign.coordinator.internal.delegation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.node.Handlers;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests the limits of the book, and what it says about time. */
class DelegationBookIT {
  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestDelegation delegation = new TestDelegation(people, ring);
  private final Instant now = Instant.parse("2027-01-01T12:00:00Z");
  private DelegationBook book = DelegationBook.EMPTY;

  DelegationBookIT() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  @Test
  void everyEventIsAppliedAndLogged() {
    Handlers.in(DelegationBook.class, "apply").assertCover(DelegationEvent.class);
    Handlers.in(DelegationStore.class, "entry").assertCover(DelegationEvent.class);
  }

  @Test
  void aPrincipalsPlacesAreLimitedAndFreedByExpiry() {
    for (int i = 1; i <= DelegationBook.MOST; i++) {
      register(delegation.plain("ada", "bo", now.plusSeconds(i)), now);
    }
    String next = delegation.plain("ada", "bo", now.plusSeconds(100));
    assertThatThrownBy(() -> register(next, now)).hasMessageContaining("delegation:many");

    register(next, now.plusSeconds(50));
    assertThat(book.entries()).hasSize(1);
  }

  @Test
  void authorityIsLimitedToTheCertificatesTimeAndKeys() {
    Instant until = now.plus(Duration.ofDays(36));
    register(delegation.substitution("ada", 2, until, "bo", "cy"), now);
    DelegationView view = DelegationViews.all(book, ring, now).get(0);
    assertThat(view.state()).isEqualTo("pending");
    assertThat(view.text()).isEqualTo("bo and cy for ada, until 6 February 2027");

    assertThatThrownBy(() -> Authority.required("bo", "ada", book, ring, now))
        .hasMessageContaining("starts at");
    Authority authority = Authority.required("bo", "ada", book, ring, until);
    assertThat(authority.principals(TestRing.MAIN, ring)).containsExactly("ada");
    assertThat(authority.principals(RingRecord.SWA, ring)).isEmpty();
    Instant after = until.plusSeconds(1);
    assertThatThrownBy(() -> Authority.required("bo", "ada", book, ring, after))
        .hasMessageContaining("ended at");
    assertThat(DelegationViews.all(book, ring, after)).isEmpty();
  }

  private void register(String certificate, Instant at) {
    book = book.apply(book.register("ada", certificate, ring, at).orElseThrow());
  }
}
