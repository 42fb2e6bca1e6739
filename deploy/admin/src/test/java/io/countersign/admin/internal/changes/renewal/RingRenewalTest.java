package io.countersign.admin.internal.changes.renewal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ring renew} for a ring whose keys are all on other machines, and the warnings. */
class RingRenewalTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Instant LATER =
      Instant.ofEpochSecond(MADE.ring().record().issued()).plus(Duration.ofDays(1100));

  private final Ring ring = MADE.freshRing();
  private final Path folder;

  RingRenewalTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void oneRecordRenewsEverythingThatIsNotRevoked() throws IOException {
    MADE.take(ring, RingChange.of(ring).revoke(TestRing.VISITOR).revoke("agents-3"));
    assertThat(ExpiryFindings.of(ring, LATER).get(0).sentence())
        .matches(
            "the cards of .* expired .*; the TLS certificates of .* expired .*: run 'countersign ring renew --all'");
    RingChange change = prepare(LATER).of(ring);
    RingRecord record = change.record(LATER);

    ProposedRecord.check(change.configuration(LATER), ring, LATER, /* asIssued= */ false);
    assertThat(Renewal.requestName(ring, record)).isEqualTo("renewal-2-of-test");
    MADE.take(ring, change);

    assertThat(ExpiryFindings.of(ring, LATER)).isEmpty();
    assertThat(prepare(LATER).isEmpty()).isTrue();
  }

  @Test
  void warningsStartSixtyDaysAhead() throws IOException {
    RingRenewal renewal = prepare(LATER);
    MADE.take(ring, renewal.of(ring));
    Instant start = renewal.until().minus(Duration.ofDays(60));

    assertThat(ExpiryFindings.of(ring, start)).isEmpty();
    assertThat(ExpiryFindings.of(ring, start.plusSeconds(1)).get(0).text())
        .matches("the cards of agent-1-1, .* and 1 more will expire on .*");
  }

  @Test
  void aRepeatedCommandAsksForTheSameRecordUnlessTheDraftIsStale() throws IOException {
    RingRecord first = prepare(LATER).of(ring).record(LATER);

    assertThat(prepare(LATER.plus(Duration.ofDays(3))).of(ring).record(LATER)).isEqualTo(first);
    assertThat(prepare(LATER.plus(Duration.ofDays(500))).until())
        .isAfter(LATER.plus(Duration.ofDays(1300)));
  }

  @Test
  void refusesTheStolenKeyAndASecondCertificateWithoutProof() {
    Ring.Party before = ring.party(TestRing.COORDINATOR).orElseThrow();
    X509Certificate sameKey =
        SelfSigned.identity("other", LATER, Duration.ofDays(1)).reissue(before.tls(), LATER);
    assertThatThrownBy(() -> PartyRenewal.checkReplacement(before, sameKey, true))
        .hasMessageContaining("for the stolen key");

    X509Certificate wrong = TestRing.freshCertificate(before.name());
    PartyRenewal.checkReplacement(before, wrong, false);
    MADE.take(ring, RingChange.of(ring).renew(before.name(), wrong, true));

    assertThatThrownBy(() ->
            PartyRenewal.checkReplacement(
                ring.party(before.name()).orElseThrow(),
                TestRing.freshCertificate(before.name()),
                false))
        .hasMessageContaining("could be locked out");
  }

  @Test
  void aRenewalKeepsTheFormerKeyUnlessThePartyIsKnownToHoldTheCurrentOne() throws IOException {
    X509Certificate held = ring.party(TestRing.COORDINATOR).orElseThrow().tls();
    X509Certificate wrong = TestRing.freshCertificate(TestRing.COORDINATOR);
    MADE.take(ring, RingChange.of(ring).renew(TestRing.COORDINATOR, wrong, true));

    for (Instant now : new Instant[] {LATER, LATER.plus(Duration.ofDays(800))}) {
      MADE.take(ring, prepare(now).of(ring));

      Ring.Party after = ring.party(TestRing.COORDINATOR).orElseThrow();
      assertThat(after.tls().getNotAfter()).isAfter(now);
      assertThat(Stream.of(after.tls(), after.formerTls().orElseThrow()))
          .anyMatch(pinned -> pinned.getPublicKey().equals(held.getPublicKey()));
    }
  }

  private RingRenewal prepare(Instant now) throws IOException {
    return RingRenewal.prepare(
        ring, new LocalParties(new RingFolder(folder)), folder.resolve("records"), now, 825);
  }

  @Test
  void aWaitingCertificateIsDroppedOnceAnotherChangeHasReplacedTheKey() {
    X509Certificate former = ring.party("device-1").orElseThrow().tls();
    X509Certificate waiting = ring.party("device-2").orElseThrow().tls();
    X509Certificate other = ring.party("device-3").orElseThrow().tls();
    PartyRenewal renewal =
        new PartyRenewal("device-1", null, Duration.ofDays(9), false, Clock.systemUTC());
    String note = RingRenewal.hex(waiting) + " " + RingRenewal.hex(former);

    assertThat(renewal.resumable(note, Optional.of(former))).contains(waiting);
    assertThat(renewal.resumable(note, Optional.of(waiting))).contains(waiting);
    assertThat(renewal.resumable(note, Optional.of(other))).isEmpty();
    assertThat(renewal.resumable(RingRenewal.hex(waiting), Optional.of(former))).contains(waiting);
  }
}
