package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.DEVICE;
import static io.countersign.agent.Asking.DOCUMENT;
import static io.countersign.agent.Asking.NOW;
import static io.countersign.agent.Asking.RING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnHandTest {
  private static final char[] PIN = "012345".toCharArray();

  private final OwnHand hand;

  OwnHandTest(@TempDir Path folder) {
    Path file = folder.resolve("card.p12");
    Card.create(file, AGENT, PIN, RING.card(AGENT));
    this.hand = new OwnHand(RING.ring(), Card.open(file, AGENT, PIN), () -> NOW);
  }

  @Test
  void signsWhatADeviceAccepts() {
    SignedRequest request = Asking.request(1);

    SignedApproval made = hand.approve(request.id(), request.jws().text(), Octets.of(DOCUMENT));

    SignedApproval verified =
        SignedApproval.verified(
            made.jws().text(), request, RING.ring(), RING.ring().party(DEVICE).orElseThrow(), NOW);
    assertThat(verified.approval().agent()).isEqualTo(AGENT);
  }

  @Test
  void skipsADeviceOnlyForAValidApprovalOfItsOwn() {
    SignedRequest request = Asking.request(1);
    SignedRequest other = Asking.request(2);
    Octets content = Octets.of(DOCUMENT);
    String text = request.jws().text();
    String own = hand.approve(request.id(), text, content).jws().text();
    String misplaced = hand.approve(other.id(), other.jws().text(), content).jws().text();

    assertThat(hand.predecessors(request.id(), text, content, Map.of(DEVICE, List.of(own))))
        .isEmpty();
    assertThat(hand.predecessors(request.id(), text, content, Map.of(DEVICE, List.of(misplaced))))
        .containsOnlyKeys(DEVICE);
  }

  @Test
  void signsNothingForADocumentThatIsNotTheRequests() {
    SignedRequest request = Asking.request(1);
    byte[] other =
        new String(DOCUMENT, StandardCharsets.UTF_8)
            .replace("one", "two")
            .getBytes(StandardCharsets.UTF_8);

    EvidenceException refused =
        catchThrowableOfType(
            EvidenceException.class,
            () -> hand.approve(request.id(), request.jws().text(), Octets.of(other)));

    assertThat(refused.check()).isEqualTo("request:digest");
  }

  @Test
  void signsNothingForADeletedKey(@TempDir Path folder) {
    Ring ring = RING.freshRing();
    RING.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));
    Path file = folder.resolve("card.p12");
    Card.create(file, AGENT, PIN, RING.card(AGENT));
    SignedRequest request = Asking.request(1);

    try (Card card = Card.open(file, AGENT, PIN)) {
      OwnHand person = new OwnHand(ring, card, () -> NOW);
      EvidenceException refused =
          catchThrowableOfType(
              EvidenceException.class,
              () -> person.approve(request.id(), request.jws().text(), Octets.of(DOCUMENT)));
      assertThat(refused).hasMessageContaining("was deleted");
    }
  }

  @Test
  void approvesAtTheOldDevicesWhileANewOneAwaitsItsShare(@TempDir Path folder) {
    Ring ring = RING.freshRing();
    TestPeople people = new TestPeople(RING);
    List<String> team = List.of("ada", "bo");
    people.take(ring, people.handOver(ring, "ada", "bo"));
    RingChange order = RingChange.of(ring);
    order.put(new TestResharing(RING).newDevice("newcomer"));
    for (RingRecord.AgentEntry at : ring.record().agents()) {
      if (team.contains(at.name()) && at.device().equals(DEVICE)) {
        order.put(
            new RingRecord.AgentEntry(
                at.name(), "newcomer", "", at.userKey(), at.notAfter(), false, List.of()));
      }
    }
    List<Custody.Holder> holders =
        Stream.of(DEVICE, "device-2", "newcomer")
            .map(device -> new Custody.Holder(device, 2, team))
            .toList();
    people.take(ring, order.reshare(TestRing.MAIN, 2, holders));
    Path file = folder.resolve("ada.p12");
    Card.create(file, "ada", PIN, people.card("ada"));
    SignedRequest request = Asking.request(1);

    try (Card card = Card.open(file, "ada", PIN)) {
      assertThat(
              new OwnHand(ring, card, () -> NOW)
                  .predecessors(request.id(), request.jws().text(), Octets.of(DOCUMENT), Map.of()))
          .containsOnlyKeys(DEVICE, "device-2", "device-3");
    }
  }

  @Test
  void signsNothingForARequestWithAnotherId() {
    SignedRequest meant = Asking.request(1);
    String shown = Asking.request(2).jws().text();

    for (Runnable act :
        new Runnable[] {
          () -> hand.approve(meant.id(), shown, Octets.of(DOCUMENT)),
          () -> hand.dissent(meant.id(), shown, Dissent.REFUSE, "wrong draft")
        }) {
      EvidenceException refused = catchThrowableOfType(EvidenceException.class, act::run);
      assertThat(refused.check()).isEqualTo("request:id");
    }
  }

  @Test
  void signsARefusalWithTheCard() {
    SignedRequest request = Asking.request(1);

    String made =
        hand.dissent(request.id(), request.jws().text(), Dissent.REFUSE, "wrong draft")
            .jws()
            .text();

    Dissent verified = SignedDissent.verified(made, request, RING.ring(), NOW).dissent();
    assertThat(verified.device()).isEqualTo(DEVICE);
    assertThat(verified.reason()).isEqualTo("wrong draft");
  }

  @Test
  void refusesAReasonThatCouldForgeALine() {
    SignedRequest request = Asking.request(1);

    for (String reason : new String[] {"", " ", "no\u001b[2J", "no\nyes", "x".repeat(257)}) {
      EvidenceException refused =
          catchThrowableOfType(
              EvidenceException.class,
              () -> hand.dissent(request.id(), request.jws().text(), Dissent.REFUSE, reason));
      assertThat(refused.check()).isEqualTo("dissent");
    }
  }
}
