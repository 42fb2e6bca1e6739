package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.DecryptPartially;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.PrepareUse;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal.Code;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A device seals the revocation of a whole OpenPGP key, whatever its coordinator asks. */
class SealedSignatureTest {
  private static final TestMandates MAKE = new TestMandates(Bench.TEST_RING, Bench.NOW);
  private static final Octets REVOCATION = TestKeySignatures.ofType(0x20);
  private static final AgreementKey RECIPIENT = AgreementKey.fresh();
  private static final Seal SEAL = new Seal(Octets.of(RECIPIENT.spki()), List.of());

  private final CoreDevice device = new CoreDevice(1);

  private static SigningRequest request(Mandate under, Octets content) {
    TestMandates.Draft draft = MAKE.use(under, TestKeySignatures.NAME);
    draft.content = content;
    return draft.request();
  }

  private static SigningRequest request(Octets content) {
    return request(MAKE.grant(1), content);
  }

  private static TestAttempt attempt(SigningRequest request, SigningMode mode) {
    SignedRequest signed = Bench.sign(request);
    return new TestAttempt(signed, Bench.plan(signed, mode, 1, 1, 2, 3));
  }

  private static Prepare prepare(TestAttempt one, Octets content, int index) {
    return Bench.prepare(one.request(), one.plan(), content, Bench.approvals(one.request(), index));
  }

  private static Prepare prepare(SigningRequest request, Octets content) {
    return prepare(attempt(request, SigningMode.PARALLEL), content, 1);
  }

  @Test
  void aRevocationNeedsASealInEveryVersionAndNothingElseTakesOne() {
    List<Octets> revocations = new ArrayList<>(TestKeySignatures.inOtherVersions(0x20));
    revocations.add(REVOCATION);
    for (Octets bytes : revocations) {
      assertThat(
              assertRefuses(
                      device, prepare(request(bytes), bytes), Code.NOT_AUTHORIZED, "content:kind")
                  .detail())
          .contains("must be a sealed request");
    }
    for (Octets bytes : List.of(TestKeySignatures.ofType(0x28), Octets.of(Bench.DOCUMENT))) {
      assertThat(
              assertRefuses(
                      device,
                      prepare(request(bytes).withSeal(SEAL), bytes),
                      Code.NOT_AUTHORIZED,
                      "content:kind")
                  .detail())
          .contains("only the revocation");
    }
  }

  @Test
  void devicesThatRestartAfterTheirVotesGivePartsThatOnlyTheRecipientCombines() {
    TestAttempt attempt = attempt(request(REVOCATION).withSeal(SEAL), SigningMode.PARALLEL);
    List<SealedPartials.Part> parts = new ArrayList<>();
    for (int index : attempt.plan().signers()) {
      CoreDevice signer = new CoreDevice(index);
      signer.ask(prepare(attempt, REVOCATION, index), Voted.class);
      signer.restart();
      PartiallySigned part = signer.ask(attempt.signPartially(), PartiallySigned.class);
      parts.add(new SealedPartials.Part(index, part.y(), part.signature(), null));
    }
    SealedPartials result =
        new SealedPartials(1, attempt.plan().keyId(), attempt.plan().row(), parts);

    assertThat(result.open(Bench.RING, attempt.request(), REVOCATION, RECIPIENT).root())
        .isPresent();
    assertThat(result.open(Bench.RING, attempt.request(), REVOCATION, Bench.agreement(1)).root())
        .isEmpty();
  }

  @Test
  void noOtherMessageGetsAValueOutOfASealedRequest() {
    SigningRequest sealed = request(REVOCATION).withSeal(SEAL);
    TestAttempt attempt = attempt(sealed, SigningMode.PARALLEL);
    assertRefuses(
        device,
        prepare(attempt(sealed, SigningMode.SERIAL), REVOCATION, 1),
        Code.NOT_AUTHORIZED,
        "header:mode");
    device.ask(prepare(attempt, REVOCATION, 1), Voted.class);
    device.ask(attempt.signPartially(), PartiallySigned.class);

    assertRefuses(
        device,
        new Prove(attempt.request().id(), 1, attempt.hash()),
        Code.BAD_REQUEST,
        "prove:released");
    assertRefuses(device, attempt.signHop(), Code.BAD_REQUEST, "header:mode");
    assertRefuses(
        device,
        new DecryptPartially(attempt.signPartially(), REVOCATION),
        Code.NOT_AUTHORIZED,
        "request:purpose");
  }

  @Test
  void aBatchCoversNoRevocationWithOrWithoutASeal() {
    Mandate batch = MAKE.batch(TestMandates.enclosing(TestKeySignatures.NAME, REVOCATION));
    SigningRequest use = request(batch, REVOCATION);

    assertRefuses(
        device,
        new PrepareUse(prepare(use, REVOCATION), TestMandates.slot(batch, 0)),
        Code.NOT_AUTHORIZED,
        "content:kind");
    assertRefuses(
        device,
        new PrepareUse(prepare(use.withSeal(SEAL), REVOCATION), TestMandates.slot(batch, 0)),
        Code.BAD_REQUEST,
        "mandate:purpose");
  }

  @Test
  void onlyAParallelRequestOfVersion4HasASeal() {
    SigningRequest sealed = request(REVOCATION).withSeal(SEAL).withNote("for the safe");
    String json = new String(Json.write(sealed), StandardCharsets.UTF_8);

    assertThat(read(json)).isEqualTo(sealed);
    assertThatThrownBy(() -> read(json.replace("\"v\":4", "\"v\":2")))
        .hasMessageContaining("version 4 has a seal");
    assertThatThrownBy(() -> read(json.replaceFirst(",\"seal\":\\{.*?}", "")))
        .hasMessageContaining("version 4 has a seal");
    assertThatThrownBy(() -> read(json.replace("parallel", "any")))
        .hasMessageContaining("a seal needs");
    assertThatThrownBy(() -> sealed.enclosing(/* document= */ false))
        .hasMessageContaining("a seal needs");
    assertThatThrownBy(() -> new Seal(REVOCATION, List.of())).hasMessageContaining("P-256");
    assertThatThrownBy(() -> new Seal(SEAL.recipient(), Collections.nCopies(17, "device-1")))
        .hasMessageContaining("at most 16");
  }

  private static SigningRequest read(String json) {
    return Json.read("request", json.getBytes(StandardCharsets.UTF_8), SigningRequest.class);
  }
}
