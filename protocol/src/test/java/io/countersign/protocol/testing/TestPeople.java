package io.countersign.protocol.testing;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.wire.Wire;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** People with their own cards, and the version 3 records that add them to a {@link TestRing}. */
public final class TestPeople {
  private final TestRing made;
  private final Map<String, KeyPair> cards = new HashMap<>();
  private final Map<String, AgreementKey> agreements = new HashMap<>();

  public TestPeople(TestRing made) {
    this.made = made;
  }

  /** Gives a person a new card and returns its signed enrolment. */
  public String enrol(String name) {
    KeyPair card = InsecureCards.next();
    cards.put(name, card);
    agreements.put(name, AgreementKey.fresh());
    return new Enrolment(
            Enrolment.VERSION,
            name,
            HexFormat.of().formatHex(card.getPublic().getEncoded()),
            HexFormat.of().formatHex(agreement(name).spki()),
            List.of(),
            Instant.now().getEpochSecond())
        .sign(signer(name));
  }

  /** Adds a new person who serves the given devices, for both keys. */
  public RingChange add(RingChange change, String name, List<String> devices) {
    String enrolment = enrol(name);
    String key = Enrolment.verified(enrolment).userKey();
    long end = Instant.now().plus(Duration.ofDays(800)).getEpochSecond();
    List<String> keys = List.of(RingRecord.SWA, TestRing.MAIN);
    devices.forEach(d -> change.put(new RingRecord.AgentEntry(name, d, "", key, end, false, keys)));
    return change.policy(policy -> policy.with(new AccessPolicy.Person(name, "", "", enrolment)));
  }

  /** Returns a change that revokes all machines, and adds people who serve every device. */
  public RingChange handOver(Ring ring, String... names) {
    RingChange change = RingChange.of(ring);
    ring.record().cards().keySet().forEach(change::revoke);
    List<String> devices = ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList();
    for (String name : names) {
      add(change, name, devices);
    }
    return change;
  }

  /** Returns the unsigned record for a change that fits in one. */
  public static Jws.Unsigned draft(Ring ring, RingChange change) {
    return draft(ring, change, Instant.now());
  }

  /** Dates the record, for a test whose node has a fixed clock. */
  public static Jws.Unsigned draft(Ring ring, RingChange change, Instant now) {
    return RecordDraft.of(ring, change.configuration(now), 1, Wire.MAX_CONTENT).unsigned();
  }

  /** Returns a document signed by the admin key, whatever it contains. */
  public String signed(Jws.Unsigned record) {
    return record.with(made.swaSigner().sign(record.octets())).text();
  }

  /** Signs and applies a change, and returns its record. */
  public String take(Ring ring, RingChange change) {
    String text = signed(draft(ring, change));
    ring.take(ring.next(text));
    return text;
  }

  /** Like {@link #take}, in a record of version 4. */
  public String takeInVersion4(Ring ring, RingChange change) {
    String text =
        signed(
            RecordDraft.of(ring, change.configuration(Instant.now()), 4, Wire.MAX_CONTENT)
                .unsigned());
    ring.take(ring.next(text));
    return text;
  }

  /** Moves a ring to version 5 of records, and returns the record that does only that. */
  public String upgrade(Ring ring) {
    return upgrade(ring, 5);
  }

  /** Does the same for a given version. */
  public String upgrade(Ring ring, int version) {
    String text =
        signed(RecordDraft.of(ring, ring.configuration(), version, Wire.MAX_CONTENT).unsigned());
    ring.take(ring.next(text));
    return text;
  }

  /** Returns a person's latest card. */
  public KeyPair card(String name) {
    return cards.get(name);
  }

  /** Signs a request with a person's card, as the web console does. */
  public SignedRequest request(Ring ring, String name, SigningRequest request) {
    Jws jws =
        Jws.sign(
            "RS256",
            SigningRequest.TYPE,
            ring.agent(name).orElseThrow().serial(),
            Json.write(request),
            signer(name));
    return new SignedRequest(jws, request, jws.payloadSha256());
  }

  /** Links the test ring's requester to a person, or to nobody. */
  public static RingChange link(Ring ring, String person) {
    var rights =
        new AccessPolicy.Requester(
            TestRing.REQUESTER, person, List.of(TestRing.MAIN, RingRecord.SWA));
    return RingChange.of(ring).policy(policy -> policy.with(rights));
  }

  /** Returns a signer with a person's latest card. */
  public Jws.Signer signer(String name) {
    return InsecureCards.signer(card(name).getPrivate());
  }

  /**
   * Returns a person's approval for one device, valid as long as the request.
   *
   * @param after the link of the previous approval of a chain, or empty
   */
  public SignedApproval approve(
      Ring ring, String name, String device, SignedRequest signed, String after) {
    SigningRequest request = signed.request();
    Approval approval =
        new Approval(
            Approval.VERSION,
            signed.id().hex(),
            device,
            ring.party(device).orElseThrow().serial(),
            request.digest(),
            request.key(),
            request.purpose(),
            name,
            request.notBefore(),
            request.notAfter());
    String serial = ring.agent(name).orElseThrow().serial();
    return SignedApproval.sign(approval, AgentKind.PERSON, after, serial, signer(name));
  }

  /** Returns the agreement key of a person's latest card. */
  public AgreementKey agreement(String name) {
    return agreements.get(name);
  }
}
