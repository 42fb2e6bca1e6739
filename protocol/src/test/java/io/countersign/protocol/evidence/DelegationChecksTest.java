package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.evidence.SignedRequest.CLOCK_SKEW_SECONDS;
import static io.countersign.protocol.evidence.SigningRequest.LAST_SECOND;
import static io.countersign.protocol.evidence.internal.delegation.Statement.APPROVE;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.assertRefused;
import static io.countersign.protocol.testing.Variants.assertTakes;
import static io.countersign.protocol.testing.Variants.with;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate.Delegate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each check of a certificate, a statement and a revocation on its own, and at its limits. */
class DelegationChecksTest {
  private static final TestRing MADE = PeopleRingFixture.MADE;
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final Ring RING = MADE.freshRing();

  static {
    PEOPLE.take(RING, PEOPLE.handOver(RING, "ada", "bo", "cy"));
  }

  private static final TestDelegation ACTS = new TestDelegation(PEOPLE, RING);
  private static final Instant NOW = Instant.ofEpochSecond(RING.record().issued());
  private static final long YEAR = DelegationCertificate.LONGEST.toSeconds();
  private static final String OTHER_ID = "ab".repeat(32);
  private static final SignedRequest REQUEST =
      MADE.request(new byte[] {1}, RSASSA_PKCS1_V1_5_SHA256, "parallel", NOW);
  private static final String TEXT = ACTS.substitution("ada", 1, NOW.plusSeconds(600), "bo");
  private static final DelegationCertificate TERMS = DelegationCertificate.read(TEXT);
  private static final Statement SAID =
      Statement.of("bo", APPROVE, "ada", TERMS.id(), REQUEST, NOW);

  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "name-" + i).toList();
  }

  private static List<Delegate> delegates(List<String> names) {
    return names.stream().map(name -> new Delegate(name, TERMS.card())).toList();
  }

  private static String signed(Statement said) {
    return said.sign(RING.agent("bo").orElseThrow().serial(), PEOPLE.signer("bo"));
  }

  private static DelegationCertificate during(DelegationCertificate terms, long from, long to) {
    return new DelegationCertificate(
        1,
        terms.ring(),
        terms.principal(),
        terms.card(),
        terms.kind(),
        terms.delegates(),
        1,
        from,
        to,
        List.of(),
        0,
        terms.nonce());
  }

  @Test
  void aCertificateHasItsForm() {
    assertRefused(TERMS, "v", "version", 0, 2);
    for (String hex : List.of("ring", "card", "nonce")) {
      assertRefused(TERMS, hex, "lower-case hex", "00");
    }
    assertRefused(TERMS, "kind", "kind must be", "other");
    assertRefused(
        TERMS,
        "delegates",
        "different delegates",
        List.of(),
        delegates(names(9)),
        delegates(List.of("bo", "bo")));
    assertRefused(TERMS, "need", "need must be", 0, 2);
    assertRefused(with(TERMS, "delegates", delegates(names(8))), "need", "1 to 4", 5);
    assertRefused(TERMS, "count", "negative", -1);
    assertRefused(TERMS, "keys", "different keys", names(17), List.of(MAIN, MAIN));
    assertTakes(TERMS, "keys", names(16));
    assertTakes(TERMS, "count", 3);
    DelegationCertificate plain = with(TERMS, "kind", DelegationCertificate.PLAIN);
    assertRefused(plain, "count", "one delegate and no count", 1);
    assertRefused(plain, "delegates", "one delegate and no count", delegates(names(2)));
  }

  @Test
  void aCertificateLastsAtMostAYear() {
    assertRefused(during(TERMS, 1, 2), "notBefore", "end after", 0L, 2L);
    assertRefused(
        during(TERMS, LAST_SECOND - 1, LAST_SECOND), "until", "end after", LAST_SECOND + 1);
    assertRefused(during(TERMS, 1, 1 + YEAR), "until", "at most 366 days", 2 + YEAR);
  }

  @Test
  void aCertificateIsValidFromItsStartLessTheSkewToItsLastSecond() {
    Instant first = Instant.ofEpochSecond(TERMS.notBefore() - CLOCK_SKEW_SECONDS);
    Instant last = Instant.ofEpochSecond(TERMS.until());
    TERMS.requireValidAt(first);
    TERMS.requireValidAt(last);
    assertThatThrownBy(() -> TERMS.requireValidAt(first.minusSeconds(1)))
        .hasMessageStartingWith("delegation:early");
    assertThatThrownBy(() -> TERMS.requireValidAt(last.plusSeconds(1)))
        .hasMessageStartingWith("delegation:expired");
  }

  @Test
  void aCertificateIsAcceptedForTheComingYearAndThePrincipalsOwnKeys() {
    Instant earliest = Instant.ofEpochSecond(TERMS.until() - YEAR - CLOCK_SKEW_SECONDS);
    with(TERMS, "keys", List.of(SWA, MAIN)).requireAcceptable(RING, earliest);
    assertThatThrownBy(() -> TERMS.requireAcceptable(RING, earliest.minusSeconds(1)))
        .hasMessageContaining("must end within");
    assertThatThrownBy(() -> with(TERMS, "keys", List.of("other")).requireAcceptable(RING, NOW))
        .hasMessageContaining("cannot delegate that");
    assertThatThrownBy(() -> with(TERMS, "ring", OTHER_ID).requireAcceptable(RING, NOW))
        .hasMessageStartingWith("delegation:ring");
  }

  @Test
  void aLoopNeedsBothDirectionsInTheSameSecond() {
    DelegationCertificate there = during(TERMS, 10, 20);
    DelegationCertificate toCy =
        with(with(there, "delegates", delegates(List.of("cy"))), "principal", "bo");
    DelegationCertificate back = with(toCy, "delegates", delegates(List.of("ada")));
    there.requireNoLoop(toCy);
    toCy.requireNoLoop(there);
    there.requireNoLoop(during(back, 1, 9));
    there.requireNoLoop(during(back, 21, 30));
    for (DelegationCertificate touching : List.of(during(back, 1, 10), during(back, 20, 30))) {
      assertThatThrownBy(() -> there.requireNoLoop(touching))
          .hasMessageStartingWith("delegation:loop");
    }
  }

  @Test
  void aStatementHasItsForm() {
    assertRefused(SAID, "v", "version", 2);
    assertRefused(SAID, "request", "lower-case hex", "", "00");
    assertRefused(SAID, "certificate", "lower-case hex", "00");
    assertTakes(SAID, "certificate", "");
    assertRefused(SAID, "issued", "a time", 0L, LAST_SECOND + 1);
    assertTakes(SAID, "issued", 1L, LAST_SECOND);
  }

  @Test
  void aStatementIsNotFromTheFutureAndNamesItsCertificate() {
    String text = signed(SAID);
    Instant earliest = NOW.minusSeconds(CLOCK_SKEW_SECONDS);
    assertThat(Statement.verified(text, REQUEST, RING, earliest)).isEqualTo(SAID);
    assertThatThrownBy(() -> Statement.verified(text, REQUEST, RING, earliest.minusSeconds(1)))
        .hasMessageContaining("set the clock");
    Via foreign = new Via(TEXT, List.of(signed(with(SAID, "certificate", OTHER_ID))));
    assertThatThrownBy(() -> foreign.verified("ada", APPROVE, REQUEST, RING, NOW))
        .hasMessageContaining("another act, principal or certificate");
  }

  @Test
  void aRevocationHasItsForm() {
    Revocation ended = Revocation.of(TERMS, NOW);
    assertRefused(ended, "v", "version", 2);
    assertRefused(ended, "ring", "lower-case hex", "00");
    assertRefused(ended, "certificate", "lower-case hex", "00");
    for (String time : List.of("until", "issued")) {
      assertRefused(ended, time, "must be times", 0L, LAST_SECOND + 1);
      assertTakes(ended, time, 1L, LAST_SECOND);
    }
  }

  @Test
  void aProofHasAtMostFourStatementsAndNeedsARecordOfVersion3() {
    Via via = new Via(TEXT, Collections.nCopies(4, signed(SAID)));
    assertRefused(via, "statements", "at most 4", Collections.nCopies(5, "text"));
    assertThatThrownBy(() -> via.verified("ada", APPROVE, REQUEST, MADE.ring(), NOW))
        .hasMessageContaining("version 3");
  }

  @Test
  void onlyACarrierWithAProofMayBeLong() {
    Jws carrier = REQUEST.jws();
    int length = carrier.text().length();
    Via.NONE.requireLength(carrier, length);
    new Via(TEXT, List.of()).requireLength(carrier, length - 1);
    assertThatThrownBy(() -> Via.NONE.requireLength(carrier, length - 1))
        .hasMessageContaining("at most " + (length - 1));
  }

  @Test
  void aHolderActsUntilTheLastSecondOfTheirCard() {
    List<Delegate> bo = TERMS.delegates();
    Acting holder = new Acting("desk", Optional.empty(), bo);
    Instant last = Instant.ofEpochSecond(RING.agent("bo").orElseThrow().notAfter());
    holder.requireValidAt(RING, REQUEST.request(), last);
    assertThatThrownBy(() -> holder.requireValidAt(RING, REQUEST.request(), last.plusSeconds(1)))
        .hasMessageContaining("card of bo has expired");
    assertThat(holder.text()).isEqualTo("bo as desk");
    assertThat(new Acting("ada", Optional.of(TERMS), bo).text()).startsWith("bo for ada, until");
  }
}
