package io.countersign.protocol.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests who may pause and resume, and what goes on. */
class PauseRulesTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private final Instant now = Instant.now();
  private final Ring ring = MADE.ring().snapshot();
  private final TestPeople people = new TestPeople(MADE);
  private final TestPauses pauses = new TestPauses(people, ring, now);

  private void add(String key, String... names) {
    for (String name : names) {
      RingChange change = people.add(RingChange.of(ring), name, DEVICES);
      String card = Octets.of(people.card(name).getPublic().getEncoded()).hex();
      long end = now.plus(Duration.ofDays(800)).getEpochSecond();
      DEVICES.forEach(device ->
          change.put(new RingRecord.AgentEntry(name, device, "", card, end, false, List.of(key))));
      people.take(ring, change);
    }
  }

  private Pause ofKey(String person) {
    return Pause.of(ring, person, Pause.KEY, TestRing.MAIN, "", now, "0".repeat(32));
  }

  private void assertRefused(SignedPause pause, String check) {
    assertThatThrownBy(() -> SignedPause.verified(pause.text(), ring, now))
        .hasMessageStartingWith(check);
  }

  @Test
  void aPauseNeedsTheVersionARightATargetAndPeopleToEndIt() {
    add(TestRing.MAIN, "cy");
    assertRefused(pauses.ofKey("cy"), "pause:version");
    people.upgrade(ring, 6);
    assertRefused(pauses.ofKey("cy"), "pause:endless");
    add(RingRecord.SWA, "ada", "bo");
    SignedPause valid = SignedPause.verified(pauses.ofKey("cy").text(), ring, now);

    assertRefused(pauses.of("cy", false, Pause.RING, ""), "pause:right");
    assertRefused(pauses.of("cy", true, Pause.KEY, TestRing.MAIN), "pause:right");
    assertRefused(pauses.of("ada", true, Pause.KEY, RingRecord.SWA), "pause:target");
    assertRefused(pauses.of("ada", true, Pause.REQUESTER, "device-1"), "pause:target");
    assertRefused(
        SignedPause.read(valid.pause().sign(valid.jws().keyId(), people.signer("ada"))),
        "pause:signature");
    assertThatThrownBy(() -> ofKey("agent-1-1")).hasMessageStartingWith("pause:right");
    assertThatThrownBy(
            () -> SignedPause.verified(valid.text(), ring, now.plus(Duration.ofDays(801))))
        .hasMessageStartingWith("pause:right");
  }

  @Test
  void theAdministratorsResumeIfTheyPausedOrTheKeyLosesItsQuorum() {
    add(RingRecord.SWA, "ada", "bo");
    add(TestRing.MAIN, "cy", "di");
    people.upgrade(ring, 6);
    Pause byCy = ofKey("cy");

    assertThat(Resumers.of(ring, byCy, now).people()).containsExactly("cy", "di");
    assertThat(Resumers.of(ring, byCy, now).suffice(List.of("ada", "bo", "cy"))).isFalse();
    assertThat(Resumers.of(ring, ofKey("ada"), now).people()).containsExactly("ada", "bo");
    people.take(ring, RingChange.of(ring).revoke("cy"));
    assertThat(Resumers.of(ring, byCy, now).suffice(List.of("ada", "bo"))).isTrue();
  }

  @Test
  void aRolesHolderCountsOnce() {
    add(TestRing.MAIN, "cy", "di");
    add(RingRecord.SWA, "ada");
    people.take(
        ring,
        new TestDelegation(people, ring)
            .addRole(RingChange.of(ring), "duty", DEVICES, "ada", "cy"));
    Resumers administrators = new Resumers(ring, RingRecord.SWA, now);

    assertThat(administrators.suffice(List.of("ada", "duty", "di"))).isFalse();
    assertThat(administrators.suffice(List.of("ada", "cy"))).isTrue();
  }

  @Test
  void onlyAnAdministratorPausesARequesterOrTheRing() {
    add(RingRecord.SWA, "ada", "bo");
    add(TestRing.MAIN, "cy", "di");
    people.upgrade(ring, 6);

    for (SignedPause wide :
        List.of(
            pauses.of("ada", true, Pause.REQUESTER, TestRing.REQUESTER),
            pauses.of("ada", false, Pause.RING, ""))) {
      assertThat(SignedPause.verified(wide.text(), ring, now).id()).isEqualTo(wide.id());
    }
    assertThatThrownBy(() -> Pause.of(ring, "cy", Pause.RING, "", "", now, "0".repeat(32)))
        .hasMessageEndingWith("card of an administrator");
    assertThatThrownBy(() -> ofKey("eve")).hasMessageEndingWith("who approves for the key");
    // A requester may have a key's name.
    Pause ofRequester = pauses.of("ada", false, Pause.REQUESTER, TestRing.MAIN).pause();
    assertThat(Resumers.of(ring, ofRequester, now).people()).containsExactly("ada", "bo");
  }

  @Test
  void theKeysPeopleResumeIfTheAdministratorsHaveNoQuorum() {
    add(RingRecord.SWA, "ada");
    add(TestRing.MAIN, "cy", "di");
    people.upgrade(ring, 6);

    assertThat(Resumers.of(ring, ofKey("ada"), now).people()).containsExactly("cy", "di");
  }

  @Test
  void aDeletedKeyHasNeitherNewPausesNorAQuorum() {
    add(RingRecord.SWA, "ada", "bo");
    add(TestRing.MAIN, "cy", "di");
    people.upgrade(ring, 6);
    people.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));

    assertThatThrownBy(() -> ofKey("ada")).hasMessageStartingWith("pause:target");
    assertThat(new Resumers(ring, TestRing.MAIN, now).haveQuorum()).isFalse();
  }

  @Test
  void resumingTakesAQuorumAtAThresholdOfDevices() {
    RingChange change = people.add(RingChange.of(ring), "ada", DEVICES);
    people.add(change, "bo", DEVICES.subList(0, 2));
    people.take(ring, people.add(change, "cy", DEVICES.subList(0, 1)));
    Resumers resumers = new Resumers(ring, TestRing.MAIN, now);

    assertThat(resumers.suffice(List.of("ada", "bo"))).isTrue();
    assertThat(resumers.suffice(List.of("ada", "cy"))).isFalse();
  }

  @Test
  void aCardCountsThroughItsLastSecond() {
    add(TestRing.MAIN, "cy");
    Instant last = Instant.ofEpochSecond(ring.agent("cy").orElseThrow().notAfter());

    assertThat(new Resumers(ring, TestRing.MAIN, last).people()).containsExactly("cy");
    assertThat(new Resumers(ring, TestRing.MAIN, last.plusSeconds(1)).people()).isEmpty();
  }

  @Test
  void aRevokedHolderAndTheHoldersOfARevokedRoleDoNotCount() {
    add(TestRing.MAIN, "cy", "di");
    people.take(
        ring,
        new TestDelegation(people, ring).addRole(RingChange.of(ring), "duty", DEVICES, "cy", "di"));
    Resumers administrators = new Resumers(ring, RingRecord.SWA, now);

    people.take(ring, RingChange.of(ring).revoke("cy"));
    assertThat(administrators.people()).containsExactly("di");
    people.take(ring, RingChange.of(ring).revoke("duty"));
    assertThat(administrators.people()).isEmpty();
  }

  @Test
  void eachCardHasItsOwnQuotaOfPauses() {
    add(TestRing.MAIN, "cy", "di");
    SignedPause byCy = pauses.ofKey("cy");
    List<SignedPause> full = Collections.nCopies(SignedPause.MAX_PER_CARD, byCy);

    byCy.requireRoom(full.subList(1, full.size()));
    pauses.ofKey("di").requireRoom(full);
    assertThatThrownBy(() -> byCy.requireRoom(full)).hasMessageStartingWith("quota:pauses");
  }

  @Test
  void revocationListsGoOnUnlessTheirRequesterIsPaused() {
    add(RingRecord.SWA, "ada");
    TestMandates make = new TestMandates(MADE, now);
    for (String purpose : List.of("crl", "ocsp", "x509", "document", "timestamp")) {
      Octets terms = make.terms(TestRing.REQUESTER, purpose, 60, 1).encode();
      for (String asked : List.of(purpose, Grant.PURPOSE)) {
        SigningRequest request = make.parent(TestRing.MAIN, asked, terms).request();
        Repair repair = Repair.of(ring, request, terms);
        assertThat(pauses.ofKey("ada").pause().stops(request, repair))
            .as(purpose)
            .isEqualTo(!purpose.matches("crl|ocsp"));
        assertThat(
                pauses
                    .of("ada", true, Pause.REQUESTER, TestRing.REQUESTER)
                    .pause()
                    .stops(request, repair))
            .isTrue();
      }
    }
  }

  @Test
  void theLargestStatementCanBeRead() {
    add(RingRecord.SWA, "ada");
    List<String> ids =
        IntStream.range(0, 2 * Resume.MAX_REQUESTS).mapToObj(i -> "%064x".formatted(i)).toList();
    Resume full =
        Resume.of(
            ring,
            "ada",
            ids.subList(0, Resume.MAX_PAUSES),
            ids.subList(0, Resume.MAX_REQUESTS),
            ids.subList(Resume.MAX_REQUESTS, ids.size()),
            now);

    assertThat(Resume.read(full.sign("0".repeat(32), people.signer("ada")))).isEqualTo(full);
  }

  @Test
  void aMessageServerSeesTheLabelsOfAVetoAndOfAProbe() {
    for (PauseMessage message :
        List.of(new PauseMessage.Hold("", ""), new PauseMessage.End("", List.of()))) {
      assertThat(Subject.of(DeviceProtocol.enclose(message)).request().length()).isEqualTo(32);
    }
    assertThat(ServerProtocol.Urgency.of(DeviceProtocol.enclose(new PauseMessage.AskPauses())))
        .isEqualTo(ServerProtocol.Urgency.PROBE);
  }
}
