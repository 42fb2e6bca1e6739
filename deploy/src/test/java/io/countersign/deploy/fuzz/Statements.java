package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.guard.SatelliteOrder;
import io.countersign.protocol.guard.SatelliteReceipt;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.offline.HandoutParts;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fuzzes what requesters and cards sign: mandates, delegations, approvals of version 2, orders. */
final class Statements {
  private static final Ring RING = People.RING;
  private static final SignedRequest REQUEST = Scene.REQUEST;
  private static final String DEVICE = "device-1";
  private static final String HASH = "ab".repeat(32);

  private Statements() {}

  static Map<String, Entry> parts() {
    Map<String, Entry> parts = new HashMap<>(delegations());
    parts.putAll(pauses());
    TestMandates mandates = new TestMandates(Scene.MEMORY, Scene.NOW);
    Mandate grant = mandates.grant(5);
    parts.put("batch", mandate(mandates, Batch.PURPOSE, mandates.batch("a", "b")));
    parts.put("release-line", HandoutParts.line());
    parts.put("grant", mandate(mandates, Grant.PURPOSE, grant));
    parts.put(
        "mandate-end",
        Part.json(
            payload ->
                MandateEnd.verify(
                    Scene.byRequester(MandateEnd.TYPE, payload), grant.parent(), RING),
            new MandateEnd(MandateEnd.VERSION, grant.parent().id().hex())));
    parts.put(
        "agent-call",
        Part.stored(
            AgentCall.class,
            call -> {},
            new AgentCall(
                1,
                HASH,
                "coordinator",
                "ada",
                HASH.substring(32),
                HASH.substring(32),
                "POST",
                "/v1/inbox",
                HASH)));
    long now = Scene.NOW.getEpochSecond();
    parts.put(
        "satellite-order",
        Part.stored(
            SatelliteOrder.class,
            order -> {},
            new SatelliteOrder(
                1, RING.name(), "agents-1", DEVICE, SatelliteOrder.ON, "ada", 1, now, now + 30)));
    Ring.Party satellite = RING.party("agents-1").orElseThrow();
    parts.put(
        "satellite-receipt",
        Part.json(
            payload ->
                SatelliteReceipt.verified(
                    Scene.by(satellite.name(), SatelliteReceipt.TYPE, payload),
                    satellite,
                    Octets.ofHex(HASH)),
            new SatelliteReceipt(
                1, satellite.name(), DEVICE, HASH, SatelliteReceipt.DONE, true, 1, 2, 2)));
    return parts;
  }

  private static Map<String, Entry> pauses() {
    return Map.of(
        "pause",
        Part.stored(
            Pause.class,
            Pause::describe,
            new Pause(1, HASH, "ada", false, Pause.KEY, "main", "stolen", 1, HASH.substring(32))),
        "pause-resume",
        Part.stored(
            Resume.class,
            resume -> {},
            new Resume(1, HASH, "ada", List.of(HASH), List.of(HASH), List.of(), 1)),
        "pause-receipt",
        Part.stored(
            PauseReceipt.class, receipt -> {}, new PauseReceipt(1, HASH, DEVICE, HASH, false)));
  }

  private static Part mandate(TestMandates mandates, String purpose, Mandate good) {
    Ring.KeySet key = RING.key(TestRing.MAIN).orElseThrow();
    return Part.of(
        Form.JSON,
        bytes -> {
          Octets content = Octets.of(bytes);
          SignedRequest parent = mandates.parent(key.name(), purpose, content);
          Part.accepted(SigningRule.check(key, parent, content).isEmpty());
          Mandate.Terms terms = Mandate.of(parent, content).terms();
          Part.same(terms, Json.read(purpose, terms.encode().toByteArray(), terms.getClass()));
        },
        good.content().toByteArray());
  }

  private static Map<String, Entry> delegations() {
    TestDelegation made = new TestDelegation(People.CARDS, RING);
    Instant until = Scene.NOW.plus(Duration.ofDays(1));
    String plain = made.plain("ada", "bo", until);
    Via via = made.via(Statement.APPROVE, "ada", plain, REQUEST, "bo");
    Via refusing = made.via(Dissent.REFUSE, "ada", plain, REQUEST, "bo");
    Ring.Party device = RING.party(DEVICE).orElseThrow();
    return Map.of(
        "certificate",
            Part.stored(
                DelegationCertificate.class,
                terms -> {
                  terms.requireAcceptable(RING, Scene.NOW);
                  terms.requireCovers(RING, TestRing.MAIN);
                },
                DelegationCertificate.read(plain)),
        "statement",
            Part.stored(Statement.class, statement -> {}, Statement.read(via.statements().get(0))),
        "revocation",
            Part.stored(
                Revocation.class,
                revocation -> revocation.revokes(DelegationCertificate.read(plain)),
                Revocation.read(made.revocation(plain))),
        "via",
            Part.stored(
                Via.class,
                read -> read.verifiedSoFar("ada", Statement.APPROVE, REQUEST, RING, Scene.NOW),
                new Via(plain, List.of())),
        "approval",
            signedByCard(
                made.approve("ada", DEVICE, REQUEST, "", new Via(plain, List.of())).jws(),
                text -> SignedApproval.verified(text, REQUEST, RING, device, Scene.NOW)),
        "dissent",
            signedByCard(
                made.refuse("ada", DEVICE, REQUEST, new Via(refusing.certificate(), List.of()))
                    .jws(),
                text -> SignedDissent.verified(text, REQUEST, RING, Scene.NOW)));
  }

  /** Signs only the inputs that get as far as their signature, which is slow to make. */
  private static Part signedByCard(Jws good, Part.Parser<String> parser) {
    return Part.of(
        Form.JSON,
        payload -> {
          Jws.Unsigned input = Jws.unsigned(good.algorithm(), good.type(), good.keyId(), payload);
          try {
            parser.parse(input.with(new byte[64]).text());
          } catch (EvidenceException refused) {
            Part.accepted(refused.check().endsWith(":signature"));
            parser.parse(input.with(People.CARDS.signer("bo").sign(input.octets())).text());
          }
        },
        good.payload().toByteArray());
  }
}
