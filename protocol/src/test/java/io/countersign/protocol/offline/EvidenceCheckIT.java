package io.countersign.protocol.offline;

import static io.countersign.protocol.offline.Altered.approvals;
import static io.countersign.protocol.offline.Altered.bent;
import static io.countersign.protocol.offline.Altered.signer;
import static io.countersign.protocol.offline.Altered.taken;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests that each altered, missing, duplicated or transplanted item fails its own check. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class EvidenceCheckIT {
  private static final TestRing RING = TestRing.shared(2, 3, 3, 2);
  private static final byte[] DOCUMENT = "A charter party.".getBytes(StandardCharsets.UTF_8);
  private static final Instant AT = Instant.now();
  private static final SignedRequest REQUEST = request("parallel");
  private static final SignedRequest OTHER = request("parallel");
  private static final SignedRequest CHAIN = request("serial");
  private static final Octets SIGNATURE = TestEvidence.signature(RING, REQUEST);
  private static final EvidenceFile FILE = TestEvidence.of(RING, REQUEST, AT);
  private static final EvidenceFile OTHER_FILE = TestEvidence.of(RING, OTHER, AT);
  private static final EvidenceFile SERIAL = TestEvidence.of(RING, CHAIN, AT);

  private static SignedRequest request(String mode) {
    return RING.request(DOCUMENT, RSASSA_PKCS1_V1_5_SHA256, mode, AT);
  }

  private static String check(EvidenceFile file, Consumer<ObjectNode> change) {
    return Altered.check(RING.pin(), Altered.file(file, change), DOCUMENT, SIGNATURE);
  }

  private static String check(Consumer<ObjectNode> change) {
    return check(FILE, change);
  }

  private static String text(ObjectNode object, String field) {
    return object.get(field).asText();
  }

  @Test
  void namesWhoAskedWhoApprovedWhichDevicesSignedAndWhen() {
    Findings parallel =
        EvidenceCheck.verify(FILE, RING.pin(), TestEvidence.subject(DOCUMENT), SIGNATURE);
    Findings serial =
        EvidenceCheck.verify(SERIAL, RING.pin(), TestEvidence.subject(DOCUMENT), SIGNATURE);

    assertThat(parallel.request()).isEqualTo(REQUEST.request());
    assertThat(parallel.devices())
        .containsExactly(
            new Findings.Device("device-1", List.of("agent-1-1", "agent-1-2")),
            new Findings.Device("device-2", List.of("agent-2-1", "agent-2-2")));
    assertThat(parallel.coordinator()).isEqualTo(TestRing.COORDINATOR);
    assertThat(parallel.at().getEpochSecond()).isEqualTo(AT.getEpochSecond());
    assertThat(serial.mode()).isEqualTo("serial");
    assertThat(serial.devices()).isEqualTo(parallel.devices());
  }

  @Test
  void anyBitOfTheFileThatIsAnotherIsFound() {
    byte[] octets = FILE.octets();
    int records = new String(octets, StandardCharsets.UTF_8).indexOf("\"request\":");
    Random seeded = new Random(5);
    for (int i = 0; i < 120; i++) {
      // Most of a file is the configuration record, so every second flip goes after it.
      int from = i % 2 == 0 ? 0 : records;
      int offset = from + seeded.nextInt(octets.length - from);
      byte[] flipped = octets.clone();
      flipped[offset] ^= (byte) (1 << seeded.nextInt(8));

      assertThat(Altered.check(RING.pin(), flipped, DOCUMENT, SIGNATURE))
          .as("flip %d, at octet %d", i, offset)
          .isNotEqualTo("good");
    }
  }

  @Nested
  class TheForm {
    @Test
    void everyFieldIsThereOnceAndNoOther() {
      Altered.tree(FILE)
          .fieldNames()
          .forEachRemaining(field ->
              assertThat(check(file -> file.remove(field)))
                  .as(field)
                  .isEqualTo("evidence:missing"));
      signer(Altered.tree(FILE), 0)
          .fieldNames()
          .forEachRemaining(field ->
              assertThat(check(file -> signer(file, 1).remove(field)))
                  .as(field)
                  .isEqualTo("evidence:missing"));
      assertThat(check(file -> file.put("comment", "good"))).isEqualTo("evidence");
      String doubled = text(FILE).replace("\"row\":", "\"row\":0,\"row\":");
      assertThat(checkText(doubled)).isEqualTo("evidence");
    }

    @Test
    void ofAnotherVersionOrKindItIsRefused() {
      assertThat(check(file -> file.put("v", 2))).isEqualTo("evidence");
      assertThat(check(file -> file.put("type", "countersign-bundle"))).isEqualTo("evidence");
      assertThat(check(file -> file.put("attempt", 0))).isEqualTo("evidence");
      assertThat(check(file -> file.put("row", -1))).isEqualTo("evidence");
      assertThat(check(file -> file.put("mode", "sideways"))).isEqualTo("evidence");
    }

    @Test
    void hasOneSpelling() {
      assertThat(checkText(text(FILE) + "\n")).isEqualTo("evidence:spelling");
      assertThat(checkText(text(FILE).replace("\"v\":1", "\"v\": 1")))
          .isEqualTo("evidence:spelling");
      assertThat(checkText(text(FILE).substring(0, 5000))).isEqualTo("evidence");
      assertThat(checkText("")).isEqualTo("evidence");
    }

    private static String text(EvidenceFile file) {
      return new String(file.octets(), StandardCharsets.UTF_8);
    }

    private static String checkText(String text) {
      byte[] octets = text.getBytes(StandardCharsets.UTF_8);
      return Altered.check(RING.pin(), octets, DOCUMENT, SIGNATURE);
    }
  }

  @Nested
  class TheRing {
    @Test
    void isThePinnedOne() {
      TestRing another = TestRing.of(2, 3, 2, 2);

      assertThat(check(file -> file.putArray("records").add(another.text())))
          .isEqualTo("ring-record:pin");
      assertThat(check(file -> file.putArray("records").add(bent(RING.text()))))
          .isEqualTo("ring-record:signature");
      assertThat(check(file -> file.putArray("records"))).isEqualTo("evidence:missing");
    }

    @Test
    void hasExactlyTheRecordsUpToTheOneInForceThen() {
      String next = RING.next(RING.freshRing(), RingChange.of(RING.freshRing()).revoke("agents-3"));

      assertThat(check(file -> file.withArray("records").add(RING.text())))
          .isEqualTo("ring-record:sequence");
      assertThat(check(file -> file.withArray("records").add(next))).isEqualTo("log:record");
      assertThat(check(file -> file.put("log", logged(Handout.KIND, body("record", 1)))))
          .isEqualTo("evidence:missing");
      assertThat(
              check(file -> {
                file.withArray("records").add(next);
                file.put("log", logged(Handout.KIND, body("record", 1)));
              }))
          .isEqualTo("good");
    }
  }

  @Nested
  class TheRequest {
    @Test
    void isSignedByItsRequester() {
      assertThat(check(file -> file.put("request", bent(text(file, "request")))))
          .isEqualTo("request:signature");
      assertThat(check(file -> file.put("request", ""))).isEqualTo("evidence:missing");
      assertThat(check(file -> file.put("request", text(file, "log")))).isEqualTo("jws:type");
    }

    @Test
    void ofTheSameDocumentIsNotThisOne() {
      assertThat(check(taken("request", OTHER_FILE))).isEqualTo("approval:request");
    }

    @Test
    void wasValidThen() {
      assertThat(checkAt(AT.plusSeconds(3600 + 120))).isEqualTo("good");
      assertThat(checkAt(AT.plusSeconds(3600 + 121))).isEqualTo("request:expired");
      assertThat(checkAt(AT.minusSeconds(121))).isEqualTo("request:not-yet");
    }

    @Test
    void wasValidWhenItsSignatureWasCommittedHoweverLateTheReleaseIsLogged() {
      assertThat(checkCommittedAt(AT.getEpochSecond())).isEqualTo("good");
      assertThat(checkCommittedAt(AT.getEpochSecond() + 3600 + 121)).isEqualTo("request:expired");
      assertThat(checkCommittedAt(Long.MAX_VALUE >> 11)).isEqualTo("request:expired");
    }

    private static String checkCommittedAt(long seconds) {
      Instant logged = AT.plusSeconds(86_400);
      var body = body(Handout.COMBINED, seconds);
      return check(
          file -> file.put("log", TestEvidence.logged(RING, logged, REQUEST, Handout.KIND, body)));
    }

    private static String checkAt(Instant released) {
      return check(file ->
          file.put(
              "log",
              TestEvidence.logged(RING, released, REQUEST, Handout.KIND, body("record", 0))));
    }
  }

  @Nested
  class TheSignature {
    @Test
    void isAnOrdinaryOneOfTheDocument() {
      byte[] changed = "A charter party?".getBytes(StandardCharsets.UTF_8);
      byte[] bent = SIGNATURE.toByteArray();
      bent[200] ^= 1;

      assertThat(Altered.check(RING.pin(), FILE.octets(), changed, SIGNATURE))
          .isEqualTo("signature");
      assertThat(Altered.check(RING.pin(), FILE.octets(), DOCUMENT, Octets.of(bent)))
          .isEqualTo("signature");
    }

    @Test
    void ofAnotherKeyIsToldFromABadOne() {
      Octets swa =
          new FirstSignature(RING.dealing(RingRecord.SWA), Engines.best(), new SecureRandom())
              .sign(RSASSA_PKCS1_V1_5_SHA256, DOCUMENT)
              .octets();

      assertThat(Altered.check(RING.pin(), FILE.octets(), DOCUMENT, swa))
          .isEqualTo("signature:key");
      assertThat(Altered.check(RING.pin(), FILE.octets(), DOCUMENT, Octets.of(new byte[384])))
          .isEqualTo("signature:key");
    }

    @Test
    void isTheOneThatTheEvidenceIsOf() {
      byte[] second = "Another document.".getBytes(StandardCharsets.UTF_8);
      SignatureAlgorithm pss = SignatureAlgorithm.RSASSA_PSS_SHA256;
      SignedRequest ofSecond = RING.request(second, RSASSA_PKCS1_V1_5_SHA256, "parallel", AT);
      SignedRequest one = RING.request(DOCUMENT, pss, "parallel", AT);
      SignedRequest two = RING.request(DOCUMENT, pss, "parallel", AT);
      Octets ofTwo = TestEvidence.signature(RING, two);

      assertThat(
              Altered.check(
                  RING.pin(), FILE.octets(), second, TestEvidence.signature(RING, ofSecond)))
          .isEqualTo("request:digest");
      assertThat(Altered.check(RING.pin(), FILE.octets(), DOCUMENT, ofTwo))
          .isEqualTo("signature:algorithm");
      byte[] ofOne = TestEvidence.of(RING, one, AT).octets();
      assertThat(Altered.check(RING.pin(), ofOne, DOCUMENT, ofTwo)).isEqualTo("signature:other");
    }
  }

  @Nested
  class TheLog {
    @Test
    void isTheWordOfACoordinator() {
      String line = LineStatement.verified(FILE.log(), RING.ring()).line();

      assertThat(check(file -> file.put("log", bent(text(file, "log")))))
          .isEqualTo("log:signature");
      assertThat(check(file -> file.put("log", ""))).isEqualTo("evidence:missing");
      assertThat(check(file -> file.put("log", TestEvidence.statement(RING, "device-1", line))))
          .isEqualTo("log:signature");
      assertThat(
              check(file ->
                  file.put("log", TestEvidence.statement(RING, TestRing.COORDINATOR, line + " "))))
          .isEqualTo("log");
    }

    @Test
    void namesThisReleaseAndNoOther() {
      assertThat(check(taken("log", OTHER_FILE))).isEqualTo("log:request");
      assertThat(check(file -> file.put("attempt", 2))).isEqualTo("log:request");
      assertThat(check(file -> file.put("log", logged("request-refused", body("record", 0)))))
          .isEqualTo("log");
      assertThat(check(file -> file.put("log", logged(Handout.KIND, body("signature", "00")))))
          .isEqualTo("log:released");
      assertThat(
              check(file ->
                  file.put("log", logged(Handout.KIND, body("devices", List.of("device-1"))))))
          .isEqualTo("log:devices");
    }
  }

  @Nested
  class ThePeople {
    @Test
    void areAQuorumOfDistinctAgentsAtEachDevice() {
      assertThat(check(file -> approvals(file, 1).removeAll())).isEqualTo("quorum");
      assertThat(check(file -> approvals(file, 0).remove(0))).isEqualTo("quorum");
      assertThat(check(file -> approvals(file, 0).add(approvals(file, 0).get(0))))
          .isEqualTo("approval:twice");
      assertThat(
              check(file -> {
                approvals(file, 0).remove(1);
                approvals(file, 0).add(approvals(file, 0).get(0));
              }))
          .isEqualTo("approval:twice");
    }

    @Test
    void approvedExactlyThisAtExactlyThisDevice() {
      assertThat(check(taken(0, "approvals", OTHER_FILE))).isEqualTo("approval:request");
      assertThat(check(file -> signer(file, 0).set("approvals", approvals(file, 1))))
          .isEqualTo("approval:device");
      assertThat(
              check(file -> {
                ArrayNode all = approvals(file, 0);
                all.set(0, all.textNode(bent(all.get(0).asText())));
              }))
          .isEqualTo("approval:signature");
    }
  }

  @Nested
  class TheDevices {
    @Test
    void areTheSignersOfTheHeader() {
      assertThat(check(file -> file.withArray("signers").removeAll()))
          .isEqualTo("evidence:missing");
      assertThat(check(file -> file.withArray("signers").remove(1))).isEqualTo("header:signers");
      assertThat(check(file -> file.withArray("signers").add(signer(file, 0))))
          .isEqualTo("header:signers");
      assertThat(check(file -> signer(file, 1).put("device", 9))).isEqualTo("header:signers");
      assertThat(check(file -> signer(file, 0).put("device", 3))).isEqualTo("approval:device");
      assertThat(check(file -> file.withArray("signers").add(file.withArray("signers").remove(0))))
          .isEqualTo("log:devices");
      assertThat(check(file -> file.put("row", 99))).isEqualTo("header:row");
      assertThat(check(file -> file.put("mode", "serial"))).isEqualTo("header:mode");
    }

    @Test
    void eachVotedForTheHeaderThatIsDerivedHere() {
      EvidenceFile second = TestEvidence.of(RING, REQUEST, AT, 2);

      assertThat(check(file -> signer(file, 0).put("vote", ""))).isEqualTo("evidence:missing");
      assertThat(check(file -> signer(file, 0).set("vote", signer(file, 1).get("vote"))))
          .isEqualTo("vote:signature");
      assertThat(check(taken(1, "vote", OTHER_FILE))).isEqualTo("vote:signature");
      assertThat(check(taken(1, "vote", second))).isEqualTo("vote:signature");
      assertThat(check(file -> bend(signer(file, 1), "vote"))).isEqualTo("vote:signature");
    }

    @Test
    void eachSignedThePartialSignatureThatItGave() {
      assertThat(check(file -> bend(signer(file, 0), "y"))).isEqualTo("partial:signature");
      assertThat(check(file -> signer(file, 0).put("y", "AAAA"))).isEqualTo("partial:length");
      assertThat(check(file -> signer(file, 0).put("signature", ""))).isEqualTo("evidence:missing");
      assertThat(check(taken(0, "signature", OTHER_FILE))).isEqualTo("partial:signature");
      assertThat(check(taken(0, "y", SERIAL))).isEqualTo("partial:signature");
      assertThat(check(file -> signer(file, 0).put("proof", "AAAA"))).isEqualTo("proof:length");
      assertThat(check(taken(0, "proof", SERIAL))).isEqualTo("partial:proof");
    }

    @Test
    void eachSignedTheHopThatItMade() {
      assertThat(check(SERIAL, file -> bend(signer(file, 1), "y"))).isEqualTo("hop:signature");
      assertThat(check(SERIAL, file -> bend(signer(file, 0), "proof"))).isEqualTo("hop:signature");
      assertThat(check(SERIAL, file -> signer(file, 0).put("proof", "")))
          .isEqualTo("hop:signature");
      assertThat(check(SERIAL, taken(1, "signature", FILE))).isEqualTo("hop:signature");
      assertThat(check(SERIAL, file -> file.put("mode", "parallel"))).isEqualTo("header:mode");
    }
  }

  /** The same ring under a different record 0, also signed by the admin key. */
  @Nested
  class TheRules {
    private final RingForge forge = new RingForge(RING);

    @Test
    void countNobodyWhoWasRevokedThen() {
      assertThat(revoked(TestRing.REQUESTER)).isEqualTo("request:revoked");
      assertThat(revoked("device-2")).isEqualTo("header:revoked");
      assertThat(revoked("agents-1")).isEqualTo("approval:revoked");
      assertThat(revoked(TestRing.COORDINATOR)).isEqualTo("log:revoked");
      assertThat(revoked("device-3")).isEqualTo("good");
    }

    @Test
    void countNobodyWhoMayNotApproveForTheKey() {
      List<String> swaAlone = List.of(RingRecord.SWA);

      assertThat(checkUnder(forge.withRights("agent-1-1", swaAlone))).isEqualTo("approval:key");
      assertThat(checkUnder(forge.withRights("agent-1-3", swaAlone))).isEqualTo("good");
    }

    private String revoked(String name) {
      UnaryOperator<RingRecord.PartyEntry> revoke =
          p ->
              new RingRecord.PartyEntry(
                  p.name(),
                  p.role(),
                  p.address(),
                  p.identity(),
                  p.agreement(),
                  p.tls(),
                  p.formerTls(),
                  p.name().equals(name));
      return checkUnder(forge.withParties(parties -> parties.stream().map(revoke).toList()));
    }

    @Test
    void allowTheKeyItsPurposeAndAlgorithms() {
      List<String> pss = List.of(SignatureAlgorithm.RSASSA_PSS_SHA256.label());

      assertThat(checkUnder(forge.withKey(TestRing.MAIN, k -> key(k, "cms", k.algorithms()))))
          .isEqualTo("request:purpose");
      assertThat(
              checkUnder(
                  forge.withKey(
                      TestRing.MAIN,
                      k -> key(k, k.purpose(), Map.of("parallel", pss, "serial", pss)))))
          .isEqualTo("header:alg");
    }

    private static KeyRecord key(
        KeyRecord k, String purpose, Map<String, List<String>> algorithms) {
      return new KeyRecord(
          k.v(),
          k.name(),
          k.version(),
          purpose,
          k.threshold(),
          k.families(),
          algorithms,
          k.devices(),
          k.quorums(),
          k.digestOnly(),
          k.imported());
    }

    private String checkUnder(RingRecord record) {
      Jws altered = forge.signed(Json.write(record));
      byte[] file = Altered.file(FILE, f -> f.putArray("records").add(altered.text()));
      return Altered.check(altered.payloadSha256(), file, DOCUMENT, SIGNATURE);
    }
  }

  /** Changes the decoded value of a base64 field, not just its encoding. */
  private static void bend(ObjectNode object, String field) {
    byte[] octets = Base64.getDecoder().decode(text(object, field));
    octets[octets.length - 1] ^= 1;
    object.put(field, Base64.getEncoder().encodeToString(octets));
  }

  /** Returns the body that the coordinator would have logged, with one field changed. */
  private static Map<String, Object> body(String field, Object value) {
    Map<String, Object> body = Handout.body(1, List.of("device-1", "device-2"), SIGNATURE, 0);
    body.put(field, value);
    return body;
  }

  private static String logged(String kind, Map<String, Object> body) {
    return TestEvidence.logged(RING, AT, REQUEST, kind, body);
  }
}
