package io.countersign.protocol.internal.unwrap;

import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static io.countersign.protocol.testing.Variants.assertRefused;
import static io.countersign.protocol.testing.Variants.assertTakes;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.unwrap.SealedPartials.Part;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A secret is wrapped, requested and opened from sealed partial values, without any node. */
class SealedPartialsTest {
  private static final String KEY = "vault";
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Ring RING = MADE.freshRing();
  private static final FurtherKey VAULT = FurtherKey.of(RING, KEY, Purposes.UNWRAP);

  static {
    new TestPeople(MADE)
        .take(
            RING,
            VAULT.addedTo(MADE, RING, RING.record().cards().keySet(), MADE.identity(REQUESTER)));
  }

  private static final byte[] SECRET = {1, 2, 3};
  private static final PublicRecord RECORD = VAULT.shared();
  private static final AgreementKey RECIPIENT = MADE.agreement(REQUESTER);
  private static final WrappedSecret WRAPPED = wrap(KEY);
  private static final UnwrapDocument DOCUMENT =
      WRAPPED.document(Octets.of(RECIPIENT.spki()), List.of());
  private static final SignedRequest REQUEST =
      TestPurposes.request(
          MADE,
          KEY,
          Purposes.UNWRAP,
          DOCUMENT.title(),
          DOCUMENT.encode().toByteArray(),
          Instant.ofEpochSecond(RING.record().issued()));
  private static final List<Integer> SIGNERS = List.of(1, 3);
  private static final int ROW = RECORD.phf().rowsSeparating(SIGNERS).get(0);
  private static final SessionHeader HEADER =
      new AttemptPlan(1, SigningMode.PARALLEL, RECORD.keyId(), 0, ROW, SIGNERS)
          .header(WRAPPED.keyIn(RING), REQUEST.request(), REQUEST.id());
  private static final Part FIRST = part(1, UnaryOperator.identity());
  private static final Part THIRD = part(3, UnaryOperator.identity());

  private static WrappedSecret wrap(String key) {
    return WrappedSecret.wrap(RING, key, REQUESTER, "a note", SECRET, new SecureRandom());
  }

  private static Part part(int device, UnaryOperator<BigInteger> change) {
    EncodedMessage capsule = DOCUMENT.message(REQUEST.request(), RECORD, HEADER);
    try (KeyShare share = VAULT.dealing().share(RECORD.family(), device).load(Engines.best())) {
      PartialSigner signer = new PartialSigner(RECORD, share, Engines.best(), new SecureRandom());
      PartialSignature value =
          new PartialSignature(device, change.apply(signer.partial(HEADER, capsule).y()));
      return signed(
          device,
          PartialSealing.seal(
              DOCUMENT.recipient(), RECORD, HEADER.hash(), value, signer.prove(HEADER, capsule)));
    }
  }

  private static Part signed(int device, Octets sealed) {
    byte[] statement = PartialSealing.signed(HEADER.hash(), device, Map.of(), sealed).toByteArray();
    return new Part(
        device, sealed, Octets.of(MADE.identity("device-" + device).sign(statement)), null);
  }

  private static SealedPartials.Opened open(Part... parts) {
    return new SealedPartials(1, RECORD.keyId().octets(), ROW, List.of(parts))
        .open(RING, REQUEST, DOCUMENT, RECIPIENT);
  }

  @Test
  void twoDevicesOpenTheSecret() {
    assertThat(WRAPPED.open(open(THIRD, FIRST).root().orElseThrow())).isEqualTo(SECRET);
  }

  @Test
  void theDeviceOfAWrongOrUnreadableValueIsNamed() {
    for (Part wrong : List.of(part(3, y -> BigInteger.valueOf(4)), signed(3, FIRST.sealed()))) {
      assertThat(open(FIRST, wrong))
          .isEqualTo(new SealedPartials.Opened(Optional.empty(), List.of("device-3")));
    }
  }

  @Test
  void nobodyIsBlamedForAValueThatTheyDidNotSign() {
    assertThatThrownBy(() -> open(FIRST, with(THIRD, "sealed", FIRST.sealed())))
        .hasMessageContaining("device-3 did not sign");
    for (int device : List.of(0, 4)) {
      assertThatThrownBy(() -> open(FIRST, with(THIRD, "device", device)))
          .hasMessageContaining("unknown devices");
    }
  }

  @Test
  void onlyAKeyOfPurposeUnwrapWraps() {
    assertThatThrownBy(() -> wrap(TestRing.MAIN)).hasMessageStartingWith("unwrap:key");
  }

  @Test
  void theStoredSecretAndTheDocumentHaveTheirForm() {
    for (Record valid : List.<Record>of(WRAPPED, DOCUMENT)) {
      assertRefused(valid, "v", "version", 2);
      assertRefused(valid, "what", "description", " ", "a".repeat(201), "a/b", "a\nb");
      assertTakes(valid, "what", "a".repeat(200));
    }
  }

  @Test
  void theRequestEnclosesItsDocumentAndIsNamedAfterIt() {
    SigningRequest asked = REQUEST.request();
    Octets content = DOCUMENT.encode();
    assertThat(UnwrapDocument.read(asked, content)).isEqualTo(DOCUMENT);
    for (SigningRequest other :
        List.of(
            with(asked, "purpose", "document"),
            with(asked, "mode", "any"),
            with(asked, "form", SigningRequest.FORM_DIGEST),
            with(asked, "name", "unwrap another"))) {
      assertThatThrownBy(() -> UnwrapDocument.read(other, content))
          .hasMessageContaining("the request needs");
    }
    assertThatThrownBy(() -> UnwrapDocument.read(asked, null)).hasMessageContaining("32 KiB");
    assertThatThrownBy(() -> UnwrapDocument.read(asked, Octets.of(new byte[32 * 1024 + 1])))
        .hasMessageContaining("32 KiB");
    assertThatThrownBy(() -> UnwrapDocument.read(asked, Octets.of(new byte[32 * 1024])))
        .hasMessageStartingWith("request:");
  }
}
