package io.countersign.deploy.fuzz;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordParts;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.Reviewer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Fuzzes records of version 3, as devices check them and as approvers see them. */
final class Records {
  private static final String HASH = "ab".repeat(32);

  private final Ring ring = People.RING.snapshot();
  private final SigningRequest request =
      Scene.MEMORY.adminRequest(Scene.DOCUMENT, Scene.NOW).request();
  private final Jws.Unsigned draft =
      TestPeople.draft(ring, RingChange.of(ring).refresh(TestRing.MAIN));

  private Records() {}

  static Map<String, Entry> parts() {
    Records records = new Records();
    return Map.of(
        "changes",
            Part.of(Form.JSON, records::change, records.changes())
                .refusing(EvidenceException.class, CheckFailed.class),
        "frame",
            Part.of(Form.JSON, records::propose, records.draft.payload().toByteArray())
                .refusing(EvidenceException.class, CheckFailed.class),
        "first", RecordParts.first(),
        "consent", records.consent(),
        "revision", records.revision(),
        "enrolment", records.enrolment());
  }

  private byte[][] changes() {
    String main = TestRing.MAIN;
    Custody.Custodian kim =
        new Custody.Custodian("kim", Octets.of(AgreementKey.fresh().spki()).hex());
    Custody.Custodian lee =
        new Custody.Custodian("lee", Octets.of(AgreementKey.fresh().spki()).hex());
    Custody.Copy copy =
        new Custody.Copy(
            "b1",
            "device-1",
            Custody.Copy.BACKUP,
            2,
            List.of(kim, lee),
            KeyEpochs.keyIds(ring, "device-1"));
    TestDelegation delegation = new TestDelegation(People.CARDS, ring);
    return Stream.of(
            People.CARDS.add(RingChange.of(ring), "dee", People.DEVICES),
            delegation.addRole(RingChange.of(ring), "duty", People.DEVICES, "ada", "bo"),
            delegation.addServed(RingChange.of(ring), "eve", "agents-1", People.DEVICES),
            RingChange.of(ring).revoke("cy"),
            RingChange.of(ring).refresh(main),
            RingChange.of(ring).put(new TestResharing(Scene.MEMORY).newDevice("device-4")),
            RingChange.of(ring).custody(all -> all.with(copy)),
            RingChange.of(ring).custody(all -> all.withUnlock(main, Custody.Storage.ARMING)),
            policy(all ->
                all.with(
                    new AccessPolicy.Key(main, Map.of("device-1", 3), false, true, true, true))),
            policy(all ->
                all.with(
                    new AccessPolicy.Requester(
                        TestRing.REQUESTER, "ada", List.of(main, RingRecord.SWA)))),
            policy(all ->
                all.withClasses(
                    List.of(new AccessPolicy.LocalClass("legal", "device-1", 2, List.of(main))))),
            policy(
                all -> all.with(new Software(List.of(new Software.Build(HASH, "1.2.3", HASH, 9))))),
            policy(all ->
                all.services(services ->
                    services
                        .with(new Services.Domain("live", false, People.UNWRAP_KEY, HASH, 1))
                        .with(
                            new Services.Engine("hsm", "live", Services.Engine.PKCS11, HASH, false))
                        .with(
                            new Services.Export(
                                "live", "cards", 1, HASH, Scene.NOW.getEpochSecond() + 60),
                            0))))
        .map(change -> frame(TestPeople.draft(ring, change)).get("changes").asText())
        .map(Scene::utf8)
        .toArray(byte[][]::new);
  }

  private RingChange policy(UnaryOperator<AccessPolicy> change) {
    return RingChange.of(ring).policy(change);
  }

  private static ObjectNode frame(Jws.Unsigned record) {
    return Json.read("sample", record.payload().toByteArray(), ObjectNode.class);
  }

  private void change(byte[] changes) {
    propose(
        Json.write(
            frame(draft)
                .put("length", changes.length)
                .put("changes", new String(changes, StandardCharsets.ISO_8859_1))));
  }

  private void propose(byte[] payload) {
    byte[] document = withPayload(draft, payload);
    AdminDocument.read(request, document, ring);
    Reviewer.review(ring, request, Octets.of(document), true).lines();
  }

  private static byte[] withPayload(Jws.Unsigned like, byte[] payload) {
    return Jws.unsigned(like.algorithm(), like.type(), like.keyId(), payload).octets();
  }

  private Part consent() {
    Ring owned = ring.snapshot();
    People.CARDS.take(
        owned,
        policy(all ->
            all.with(new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, false, true))));
    RingChange wider = People.CARDS.add(RingChange.of(owned), "fay", People.DEVICES);
    Jws.Unsigned good =
        OwnerConsent.needed(owned, wider.configuration(Scene.NOW)).get(0).unsigned();
    return Part.of(
            Form.JSON,
            payload -> OwnerConsent.read(withPayload(good, payload), owned),
            good.payload().toByteArray())
        .refusing(EvidenceException.class, CheckFailed.class);
  }

  private Part revision() {
    Ring.KeySet key = ring.key(TestRing.MAIN).orElseThrow();
    KeyRevision revision = KeyRevision.of(key, Purposes.of(List.of("x509", "crl")), false);
    Jws.Unsigned good = revision.unsigned();
    SigningRequest asked =
        TestPurposes.request(
                Scene.MEMORY,
                key.name(),
                Purposes.ADMIN,
                revision.title(),
                good.octets(),
                Scene.NOW)
            .request();
    return Part.of(
        Form.JSON,
        payload -> KeyRevision.requireRequest(key, asked, withPayload(good, payload)),
        good.payload().toByteArray());
  }

  private Part enrolment() {
    Enrolment card = Enrolment.verified(ring.policy().person("ada").orElseThrow().enrolment());
    return Part.of(
        Form.JSON,
        payload -> Enrolment.read(payload).publicKey(),
        Stream.of(card, card.held("agents-1", "127.0.0.1:7443"), card.served("agents-1"))
            .map(one -> People.payload(one.sign(People.CARDS.signer("ada"))))
            .toArray(byte[][]::new));
  }
}
