package io.countersign.deploy.ring;

import static io.countersign.deploy.ring.UnwrapRing.KEY;
import static io.countersign.deploy.ring.UnwrapRing.MADE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Unwrapping;
import io.countersign.coordinator.RequestOnBench.Sent;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unwrap.PartialSealing;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.internal.unwrap.WrappedSecret;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.DecryptPartially;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.sheets.internal.documents.Reviewer;
import io.countersign.sheets.internal.evidence.EvidenceText;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnwrapIT {
  private static final byte[] SECRET =
      "thirty-two bytes of a root key!!".getBytes(StandardCharsets.UTF_8);
  private static final String WHAT = "the root key of domain live";
  private static final Octets RECIPIENT = Octets.of(AgreementKey.fresh().spki());

  private final UnwrapRing ring = new UnwrapRing();
  private final WrappedSecret wrapped = wrap(TestRing.REQUESTER);

  private WrappedSecret wrap(String requester) {
    return WrappedSecret.decode(
        WrappedSecret.wrap(ring.ring(), KEY, requester, WHAT, SECRET, new SecureRandom()).encode());
  }

  private static void opens(Unwrapping unwrapping) throws Exception {
    assertThat(unwrapping.await(Duration.ZERO).state()).isEqualTo("completed");
    assertThat(unwrapping.secret().orElseThrow()).isEqualTo(SECRET);
  }

  @Test
  void aMachineRuleMustNameThePurposeOrTheKey() throws Exception {
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      var coordinator = ring.coordinator(unwrapping.await(Duration.ZERO).id());
      SigningRequest request = coordinator.request();

      assertThat(rule(List.of(), List.of()).mismatch(request)).contains("purpose unwrap");
      assertThat(rule(List.of(KEY), List.of("jws")).mismatch(request)).contains("purpose unwrap");
      assertThat(rule(List.of(KEY), List.of()).mismatch(request)).isEmpty();
      assertThat(rule(List.of(), List.of("unwrap")).mismatch(request)).isEmpty();
      assertThat(coordinator.lastMoment()).isEqualTo("completed");
    }
  }

  private static MachineRule rule(List<String> keys, List<String> purposes) {
    return new MachineRule(List.of(), keys, purposes, List.of(), 0);
  }

  @Test
  void waitsWithTooFewDevicesAndOpensWithT() throws Exception {
    ring.down.addAll(List.of("device-1", "device-2"));
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      RequestStatus status = unwrapping.await(Duration.ZERO);
      assertThat(status.hasEnded()).isFalse();
      assertThat(status.missing()).contains("device-1", "device-2");
      assertThat(unwrapping.secret()).isEmpty();
      ring.down.remove("device-2");
      opens(unwrapping);
      assertThat(unwrapping.culprits()).isEmpty();
    }
  }

  @Test
  void survivesARestartBetweenTwoSealedValues() throws Exception {
    ring.restartAfter = 3;
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      opens(unwrapping);
      assertThat(ring.asked).filteredOn(sent -> sent.message() instanceof Prepare).hasSize(4);
      assertThat(ring.coordinator(unwrapping.id()).failures()).isEmpty();
    }
  }

  @Test
  void opensAnOldCapsuleAfterARefreshAndAnotherThreshold() throws Exception {
    ring.reshare(RingChange.of(ring.ring()).refresh(KEY));
    List<Custody.Holder> all =
        ReshareOrder.holders(ring.ring().configuration(), ring.key().record());
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      ring.reshare(RingChange.of(ring.ring()).reshare(KEY, 3, all));
      opens(unwrapping);
      assertThat(ring.coordinator(unwrapping.id()).view().signers()).hasSize(3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void namesADeviceWithAWrongValueAndGoesRoundIt(boolean readable) throws Exception {
    ring.down.add("device-3");
    ring.replies =
        reply -> reply instanceof PartiallySigned m && m.device() == 1 ? lie(m, readable) : reply;
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      String first = unwrapping.id();
      assertThat(unwrapping.await(Duration.ZERO).hasEnded()).isFalse();
      assertThat(unwrapping.culprits()).containsExactly("device-1");
      assertThat(unwrapping.id()).isNotEqualTo(first);
      ring.down.clear();
      opens(unwrapping);
    }
  }

  /** Returns device 1's answer with a group element that is not its value, or with noise. */
  private PartiallySigned lie(PartiallySigned real, boolean readable) {
    PublicRecord record = ring.key().sharing(SigningMode.PARALLEL).orElseThrow();
    HeaderHash header = new HeaderHash(real.header());
    Prepare prepare = (Prepare) ring.asked.get(0).message();
    UnwrapDocument document =
        UnwrapDocument.read(SignedRequest.again(prepare.signedRequest()), prepare.content());
    Octets sealed =
        readable
            ? PartialSealing.seal(
                document.recipient(),
                record,
                header,
                new PartialSignature(1, BigInteger.valueOf(4)),
                new ProofOfCorrectness(BigInteger.ONE, BigInteger.ONE))
            : real.header();
    byte[] signed = PartialSealing.signed(header, 1, Map.of(), sealed).toByteArray();
    Octets signature = Octets.of(MADE.identity("device-1").sign(signed));
    return new PartiallySigned(real.request(), real.attempt(), real.header(), 1, sealed, signature);
  }

  @Test
  void blamesNoDeviceForAResultThatWasAltered() {
    ring.result =
        bytes -> {
          SealedPartials real = SealedPartials.decode(bytes);
          return new SealedPartials(real.attempt() + 1, real.keyId(), real.row(), real.parts())
              .encode();
        };
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      assertThatThrownBy(() -> unwrapping.await(Duration.ZERO))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("did not sign");
      assertThat(unwrapping.culprits()).isEmpty();
    }
  }

  @Test
  void aDeviceThatVotedNeitherSignsNorTakesAnotherRecipient() throws Exception {
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      opens(unwrapping);
    }
    Sent last = ring.asked.get(ring.asked.size() - 1);
    SignPartially release = ((DecryptPartially) last.message()).release();
    assertThat(refusal(last.to(), release)).startsWith("request:purpose");
    assertThat(refusal(last.to(), new DeviceProtocol.Prove(release.request(), 1, release.header())))
        .startsWith("request:purpose");
    Octets other = wrapped.document(RECIPIENT, List.of()).encode();
    assertThat(refusal(last.to(), new DecryptPartially(release, other)))
        .startsWith("request:digest");
  }

  @Test
  void coordinatorAndDeviceRefuseWhatTheKeyIsNotFor() {
    UnwrapDocument own = wrapped.document(RECIPIENT, List.of());
    UnwrapDocument renamed =
        new UnwrapDocument(1, "a test", own.capsule(), own.proof(), RECIPIENT, List.of());
    Octets foreign = wrap("service-2").document(RECIPIENT, List.of()).encode();
    refused(KEY, "unwrap", own.title(), foreign, "was not made for");
    refused(KEY, "unwrap", renamed.title(), renamed.encode(), "was not made for");
    refused(KEY, "unwrap", "unwrap a test", own.encode(), "the name");
    refused(TestRing.MAIN, "unwrap", own.title(), own.encode(), "not for unwrap");
    for (String purpose : List.of("document", "admin", "unwrap")) {
      refused(KEY, purpose, "a.txt", Octets.of(SECRET), "never signs");
    }
    for (String purpose : List.of("batch", "grant")) {
      assertThatThrownBy(
              () -> ring.run(request(KEY, purpose, "a", foreign), foreign, Duration.ZERO))
          .hasMessageContaining("never signs");
    }
  }

  private SignedRequest request(String key, String purpose, String name, Octets content) {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    return ring.request(key, ToBeSigned.of(name, purpose, algorithm, content.toByteArray()));
  }

  private void refused(String key, String purpose, String name, Octets content, String why) {
    SignedRequest request = request(key, purpose, name, content);
    assertThatThrownBy(() -> ring.run(request, content, Duration.ZERO)).hasMessageContaining(why);
    PublicRecord record =
        ring.ring().key(key).orElseThrow().sharing(SigningMode.PARALLEL).orElseThrow();
    var plan = new DeviceProtocol.Plan(1, "parallel", record.keyId().octets(), 0, 0, List.of(1, 2));
    Prepare prepare =
        new Prepare(request.id(), request.jws().text(), content, plan, request.id(), List.of());
    assertThat(refusal("device-1", prepare)).contains(why);
  }

  private String refusal(String device, DeviceProtocol message) {
    var refused = (DeviceProtocol.Refused) ring.tell(device, message).get(0);
    return refused.refusal().check() + ": " + refused.refusal().detail();
  }

  @Test
  void thePurposeStaysAloneAndTheKeyGivesNoConsent() {
    assertThatThrownBy(() -> Purposes.of(List.of("unwrap", "jws")))
        .hasMessageContaining("cannot be combined");
    assertThatThrownBy(() -> KeyRevision.of(ring.key(), Purposes.ofField("jws"), false))
        .hasMessageContaining("gains or loses");
    var main = ring.ring().key(TestRing.MAIN).orElseThrow();
    assertThatThrownBy(() -> KeyRevision.of(main, Purposes.ofField("unwrap"), false))
        .hasMessageContaining("gains or loses");
    RingChange consent = RingChange.of(ring.ring()).policy(p -> p.with(UnwrapRing.settings(true)));
    assertThatThrownBy(() -> ring.take(consent)).hasMessageContaining("never signs");
    assertThatThrownBy(() ->
            WrappedSecret.wrap(
                ring.ring(), main.name(), "operator", WHAT, SECRET, new SecureRandom()))
        .hasMessageContaining("no key 'main' of purpose unwrap");
  }

  @Test
  void theSheetAndTheEvidenceSayWhoUnwrapsWhat() throws Exception {
    UnwrapDocument document = wrapped.document(RECIPIENT, List.of());
    SignedRequest shown = request(KEY, "unwrap", document.title(), document.encode());
    assertThat(
            Reviewer.review(ring.ring(), shown.request(), document.encode(), false)
                .lines()
                .toString())
        .contains("operator asks to unseal", WHAT);
    try (Unwrapping unwrapping = new Unwrapping(ring, wrapped)) {
      opens(unwrapping);
      EvidenceFile file =
          ring.coordinator(unwrapping.id())
              .evidence(ring.now, line -> TestEvidence.statement(MADE, TestRing.COORDINATOR, line))
              .withRecords(ring.records);
      EvidenceFile stored = EvidenceFile.parse(file.octets());
      assertThat(EvidenceText.lines(EvidenceCheck.report(stored, MADE.pin())).toString())
          .contains("'unwrap " + WHAT + "'", "unwrapped by device-");
      Subject any = new Subject(0, algorithm -> Octets.EMPTY);
      assertThatThrownBy(() -> EvidenceCheck.combine(stored, MADE.pin(), any))
          .hasMessageContaining("has no signature");
    }
  }
}
