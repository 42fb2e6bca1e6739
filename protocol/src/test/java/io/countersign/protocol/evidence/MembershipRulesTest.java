package io.countersign.protocol.evidence;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static io.countersign.protocol.testing.TestRing.VISITOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AccessPolicy.Machine;
import io.countersign.protocol.evidence.AccessPolicy.Person;
import io.countersign.protocol.evidence.AccessPolicy.Requester;
import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.Wire;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how records of version 3 may add and change parties and approvers. */
class MembershipRulesTest extends PeopleRingFixture {
  private void storedIsRefused(String reason, List<PartyEntry> parties, List<AgentEntry> agents) {
    String text = signed(content(parties, agents, ring.policy()), Map.of());
    assertThatThrownBy(() -> ring.next(text)).hasMessageContaining(reason);
  }

  @Test
  void entriesKeepTheirPositionNameAndRole() {
    List<PartyEntry> parties = ring.record().parties();
    List<AgentEntry> agents = ring.record().agents();
    List<PartyEntry> swappedParties = new ArrayList<>(parties);
    Collections.swap(swappedParties, 1, 3);
    List<AgentEntry> swappedAgents = new ArrayList<>(agents);
    Collections.swap(swappedAgents, 0, 1);

    storedIsRefused("another name or role", swappedParties, agents);
    storedIsRefused("another name or device", parties, swappedAgents);
    storedIsRefused("revoke them instead", parties, agents.subList(0, agents.size() - 1));
    storedIsRefused("changes nothing", parties, agents);
    refused("another name or role", change().put(newParty(VISITOR, Role.COORDINATOR, "h:1")));
  }

  @Test
  void revocationIsPermanent() {
    handOver();
    AgentEntry ada = entry("ada", "device-1");
    PartyEntry visitor = party(VISITOR);
    take(change().revoke("ada").revoke(VISITOR));

    refused("never used again", change().put(ada));
    refused("never used again", person(change(), "ada", "", DEVICES, BOTH));
    refused("visitor was revoked", change().put(visitor));
    refused("gets no other key", change().put(withIdentity(VISITOR, freshKey())));
  }

  @Test
  void aCardOnARevokedNodeDoesNotMoveToAnother() {
    take(change().revoke("agents-1"));
    AgentEntry a = entry("agent-1-1", "device-1");

    refused(
        "needs a new card",
        change()
            .put(
                new AgentEntry(
                    a.name(), a.device(), "agents-2", a.userKey(), a.notAfter(), false, a.keys())));
  }

  @Test
  void aPersonBecomesAMachineOnlyWithANewCard() {
    take(people.add(change(), "ada", List.of("device-1")));
    AgentEntry a = entry("ada", "device-1");
    String enrolment = ring.policy().person("ada").orElseThrow().enrolment();

    refused(
        "needs a new card",
        policy(p -> AccessPolicy.NONE.with(new Machine("ada", List.of(), enrolment)))
            .put(
                new AgentEntry(
                    "ada", a.device(), "agents-1", a.userKey(), a.notAfter(), false, BOTH)));
    take(person(change(), "agent-1-1", "", List.of("device-1"), BOTH));
    assertThat(ring.policy().kind("agent-1-1")).isEqualTo(AgentKind.PERSON);
  }

  @Test
  void aDeviceJoinsWithItsServerAndGuardAndKeepsItsIdentity() {
    GuardPolicy guard =
        new GuardPolicy("vault", List.of("pulse"), 1, 2000, 9000, List.of(), 0, 0, 0, false);
    take(
        change()
            .put(newParty("vault", Role.DEVICE, "h:1"))
            .put(newParty("vault-server", Role.MESSAGE_SERVER, "h:2"))
            .put(newParty("pulse", Role.HEARTBEAT, "h:3"))
            .guard(guard));

    assertThat(ring.guard("vault")).contains(guard);
    assertThat(ring.keysOf("vault")).isEmpty();
    refused("needs a new name", change().put(withIdentity("device-1", freshKey())));
  }

  @Test
  void anExistingDeviceGainsAMessageServerFromVersionFour() {
    RingChange adding = change().put(newParty("device-1-server", Role.MESSAGE_SERVER, "h:4"));
    Configuration next = adding.configuration(Instant.now());
    assertThatThrownBy(() -> RingSuccession.checkEntries(ring.view(), next, 3))
        .hasMessageContaining("together with its device");

    take(adding);

    assertThat(ring.formatVersion()).isEqualTo(4);
    assertThat(ring.isInCluster(ring.party("device-1").orElseThrow())).isFalse();
  }

  @Test
  void nodesAreAddedMovedAndGivenNewKeys() {
    Ring.Party first = ring.party(VISITOR).orElseThrow();
    take(
        change()
            .put(newParty("hub", Role.COORDINATOR, "h:1"))
            .put(newParty("office", Role.AGENTS, "h:2"))
            .put(newParty("pulse", Role.HEARTBEAT, "h:1"))
            .put(newParty("moon", Role.SATELLITE, "[::1]:3"))
            .put(at("device-1", "h:4"))
            .put(withIdentity(VISITOR, freshKey())));

    assertThat(ring.history(VISITOR)).containsExactly(first, ring.party(VISITOR).orElseThrow());
    assertThat(ring.history("device-2")).hasSize(1);
    refused(
        "never returns",
        change().put(withIdentity(VISITOR, Octets.of(first.identity().spki()).hex())));
    refused("HOST:PORT", change().put(at("hub", "h:65536")));
    refused("HOST:PORT", change().put(at("hub", "h\n:1")));
    refused("address of office", change().put(at("hub", "H:2")));
    refused("takes no address", change().put(at(VISITOR, "h:9")));
  }

  @Test
  void aNameMeansOneMember() {
    refused("both an approver and", people.add(change(), VISITOR, DEVICES));
    refused("both an approver and", change().put(newParty("agent-1-1", Role.AGENTS, "h:1")));
    take(people.add(change(), "marlo", DEVICES));
    for (String name : List.of("rnarlo", "mar1o", "marl0", "mar-lo", "visit0r")) {
      refused("looks like", people.add(change(), name, DEVICES));
    }
  }

  @Test
  void aStoredRecordWithALookAlikeStillOpens() {
    List<PartyEntry> parties = new ArrayList<>(ring.record().parties());
    parties.add(newParty("agents-l", Role.AGENTS, "h:1"));
    Configuration next = content(parties, ring.record().agents(), ring.policy());
    byte[] document = RecordDraft.of(ring, next, 1, Wire.MAX_CONTENT).unsigned().octets();

    assertThatThrownBy(
            () -> AdminDocument.read(MADE.adminRequest(document, now).request(), document, ring))
        .hasMessageContaining("looks like agents-1");
    assertThat(ring.next(signed(next, Map.of())).sequence()).isEqualTo(1);
  }

  @Test
  void anEnrolmentMustVerifyAndMatch() {
    handOver();
    String ada = ring.policy().person("ada").orElseThrow().enrolment();
    String other = people.enrol("ada");
    String forged =
        ada.substring(0, ada.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));

    refused("enrolment:signature", policy(p -> p.with(new Person("ada", "", "", forged))));
    refused("for another card", policy(p -> p.with(new Person("ada", "", "", other))));
    refused("is that of ada", card(change(), "dee", other, "", DEVICES, BOTH));
  }

  @Test
  void aKeyHasOneNameAndNeverReturns() {
    handOver();
    String first = ring.policy().person("ada").orElseThrow().enrolment();
    String renamed = enrolAgain("ada", "dee", freshKey(), List.of());
    take(person(change(), "ada", "", DEVICES, BOTH));

    refused("never returns", card(change(), "ada", first, "", DEVICES, BOTH));
    refused("knows as that of ada", card(change(), "dee", renamed, "", DEVICES, BOTH));
    people.enrol("eve");
    String borrowed = enrolAgain("eve", "eve", party(VISITOR).agreement(), List.of());
    refused("knows as that of visitor", card(change(), "eve", borrowed, "", DEVICES, BOTH));
  }

  @Test
  void newMachinesAndRequestersNeedAnEntryAndNoneIsDropped() {
    String enrolment = people.enrol("bot");
    AgentEntry bot =
        new AgentEntry(
            "bot",
            "device-1",
            "agents-1",
            Enrolment.verified(enrolment).userKey(),
            inAYear(),
            false,
            List.of(MAIN));
    refused("needs rules", change().put(bot));
    refused("has no enrolment", policy(p -> p.with(machine("bot"))).put(bot));
    refused("needs a list of the keys", change().put(newParty("ci", Role.REQUESTER, "")));
    Requester visitor = new Requester(VISITOR, "", List.of(MAIN));
    Machine ruled = new Machine("bot", List.of(), enrolment);
    take(policy(p -> p.with(ruled).with(visitor)).put(bot));

    refused("drops the rules", policy(p -> AccessPolicy.NONE.with(visitor)));
    refused("drops the rights", policy(p -> AccessPolicy.NONE.with(ruled)));
    refused("drops the enrolment", policy(p -> p.with(machine("bot"))));
  }

  @Test
  void earlierVersionsEndWithTheFirstRecordOfVersion3() {
    handOver();
    RingRecord next = change().revoke(VISITOR).record(now);
    String changes = Json.writeAscii(RecordDelta.between(ring.record(), next));
    ChangeRecord second =
        new ChangeRecord(
            2,
            next.ring(),
            next.sequence(),
            next.previous(),
            ring.record().issued(),
            changes.length(),
            0,
            "{");

    for (Object payload : List.of(next, second)) {
      String text = new RingForge(MADE).signed(Json.write(payload)).text();
      assertThatThrownBy(() -> ring.next(text)).hasMessageContaining("records are of version 3");
    }
  }

  @Test
  void aPlainRecordRefusesAPolicyChange() {
    RingChange change = policy(p -> p.with(quorum(MAIN, "device-1", 3))).revoke(VISITOR);

    assertThatThrownBy(() -> change.record(now)).hasMessageContaining("changes the access policy");
  }

  @Test
  void aKeyIsAddedInARingOfPeople() {
    handOver();
    take(policy(p -> p.with(new Requester(REQUESTER, "", BOTH))));
    KeyRecord like = ring.key(MAIN).orElseThrow().record();
    Dealing two =
        new Dealer(Engines.best(), new java.security.SecureRandom())
            .deal(InsecureTestPrimes.third(), new Threshold(2, 2), Set.of(Family.ADD));
    KeyRecord record =
        new KeyRecord(
            1,
            "release",
            1,
            "document",
            2,
            Map.of("add", two.record(Family.ADD).keyId().toString()),
            Map.of("parallel", like.algorithms().get("parallel")),
            like.devices().subList(0, 2),
            Map.of("device-1", 2, "device-2", 2),
            false,
            false);
    take(
        new FurtherKey(record, two)
            .addedTo(MADE, ring, List.of("ada", "bo"), MADE.identity(REQUESTER)));

    assertThat(ring.agentsOf("device-2", "release")).hasSize(2);
    assertThat(ring.agentsOf("device-3", "release")).isEmpty();
    assertThat(ring.policy().requester(REQUESTER).orElseThrow().keys()).contains("release");
  }

  @Test
  void record0IsHeldToTheSameRules() {
    AccessPolicy policy = AccessPolicy.NONE.with(new Requester(REQUESTER, "", BOTH));
    AccessPolicy withoutRules = policy.with(new Requester(VISITOR, "", List.of()));
    AccessPolicy whole = withoutRules;
    for (String name : ring.record().cards().keySet()) {
      whole = whole.with(machine(name, rule(BOTH, List.of(), 0)));
    }

    assertThat(first(whole).formatVersion()).isEqualTo(3);
    firstIsRefused("needs a list of the keys", policy);
    firstIsRefused("needs rules", withoutRules);
    firstIsRefused("without its quorum", whole.with(quorum(MAIN, "device-1", 4)));
    firstIsRefused("must be 2 to 32", whole.with(quorum(MAIN, "device-1", 1)));
    firstIsRefused("no requester", whole.with(new Requester(REQUESTER, "", List.of(MAIN))));
  }

  private void firstIsRefused(String reason, AccessPolicy policy) {
    assertThatThrownBy(() -> first(policy)).hasMessageContaining(reason);
  }

  private Ring first(AccessPolicy policy) {
    Jws jws = new RingForge(MADE).signed(new Configuration(ring.record(), policy).firstPayload());
    return Ring.pinned(jws.text(), jws.payloadSha256());
  }

  @Test
  void nobodyRegistersAtARevokedDevice() {
    take(change().revoke("device-3"));

    refused("it registers dee at device-3", people.add(change(), "dee", List.of("device-3")));
  }
}
