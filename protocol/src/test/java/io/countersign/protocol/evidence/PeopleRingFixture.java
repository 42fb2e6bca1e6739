package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.AccessPolicy.Machine;
import io.countersign.protocol.evidence.AccessPolicy.Person;
import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A 2-of-3 ring of machines for each test, with shorthands for changes of version 3. */
abstract class PeopleRingFixture {
  static final TestRing MADE = TestRing.of(2, 3);
  static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  static final List<String> BOTH = List.of(SWA, MAIN);

  final TestPeople people = new TestPeople(MADE);
  final Ring ring = MADE.freshRing();
  final Instant now = Instant.now();

  /** Replaces the machines by three people, any two of whom can sign. */
  void handOver() {
    take(people.handOver(ring, "ada", "bo", "cy"));
  }

  RingChange change() {
    return RingChange.of(ring);
  }

  RingChange policy(UnaryOperator<AccessPolicy> edit) {
    return change().policy(edit);
  }

  void take(RingChange change) {
    people.take(ring, change);
  }

  void refused(String reason, RingChange change) {
    assertThatThrownBy(() -> change.configuration(now))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
  }

  /** Returns a signed record of version 3 that no builder has checked. */
  String signed(Configuration content, Map<String, Octets> consents) {
    return people.signed(RecordDraft.of(ring, content, consents, 3, Wire.MAX_CONTENT).unsigned());
  }

  Configuration content(List<PartyEntry> parties, List<AgentEntry> agents, AccessPolicy policy) {
    RingRecord r = ring.record();
    return new Configuration(
        new RingRecord(
            1,
            r.ring(),
            r.sequence(),
            r.previous(),
            r.issued(),
            parties,
            agents,
            r.keys(),
            r.guards()),
        policy);
  }

  /** Gives a person a card, new or in place of theirs, for these devices and keys. */
  RingChange person(
      RingChange change, String name, String agentClass, List<String> devices, List<String> keys) {
    return card(change, name, people.enrol(name), agentClass, devices, keys);
  }

  RingChange card(
      RingChange change,
      String name,
      String enrolment,
      String agentClass,
      List<String> devices,
      List<String> keys) {
    String key = Enrolment.verified(enrolment).userKey();
    devices.forEach(d -> change.put(new AgentEntry(name, d, "", key, inAYear(), false, keys)));
    return change.policy(p -> p.with(new Person(name, "", agentClass, enrolment)));
  }

  /** Returns a backup for two custodians who are not approvers. */
  Custody.Copy backup(String id, String party) {
    List<Custody.Custodian> custodians =
        List.of(new Custody.Custodian("kim", freshKey()), new Custody.Custodian("lee", freshKey()));
    return new Custody.Copy(
        id, party, Custody.Copy.BACKUP, 2, custodians, KeyEpochs.keyIds(ring, party));
  }

  long inAYear() {
    return now.plus(Duration.ofDays(365)).getEpochSecond();
  }

  /** Returns a new enrolment of a person's latest card under any name. */
  String enrolAgain(String holder, String name, String agreementKey, List<String> chain) {
    String key = Octets.of(people.card(holder).getPublic().getEncoded()).hex();
    return new Enrolment(1, name, key, agreementKey, chain, now.getEpochSecond())
        .sign(people.signer(holder));
  }

  AgentEntry entry(String name, String device) {
    return ring.record().agents().stream()
        .filter(a -> a.name().equals(name) && a.device().equals(device))
        .findFirst()
        .orElseThrow();
  }

  AgentEntry rights(String name, String device, List<String> keys) {
    return RingForge.entitled(entry(name, device), keys);
  }

  PartyEntry party(String name) {
    return ring.record().parties().stream()
        .filter(p -> p.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  PartyEntry withIdentity(String name, String identity) {
    PartyEntry p = party(name);
    return new PartyEntry(
        name, p.role(), p.address(), identity, p.agreement(), p.tls(), "", p.revoked());
  }

  PartyEntry at(String name, String address) {
    PartyEntry p = party(name);
    return new PartyEntry(
        name, p.role(), address, p.identity(), p.agreement(), p.tls(), "", p.revoked());
  }

  static PartyEntry newParty(String name, Role role, String address) {
    try {
      String tls = Octets.of(TestRing.freshCertificate(name).getEncoded()).hex();
      return new PartyEntry(name, role.label(), address, freshKey(), freshKey(), tls, "", false);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static String freshKey() {
    return HexFormat.of().formatHex(AgreementKey.fresh().spki());
  }

  static AccessPolicy.Key quorum(String key, String device, int quorum) {
    return new AccessPolicy.Key(key, Map.of(device, quorum), false, false, false, false);
  }

  static MachineRule rule(List<String> keys, List<String> purposes, int perHour) {
    return new MachineRule(List.of(), keys, purposes, List.of(), perHour);
  }

  static Machine machine(String name, MachineRule... rules) {
    return new Machine(name, List.of(rules), "");
  }
}
