package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.PrepareUse;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertificationRequestInfo;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A device holds a key to its format, although requester and coordinator are both dishonest. */
class KeyFormatsDeviceTest {
  private static final TestMandates MAKE = new TestMandates(Bench.TEST_RING, Bench.NOW);
  private static final Octets FILE = TestMandates.content("app");
  private static final Octets TAG = ssh("git");
  private static final String CSR = OwnRequests.CSR_NAME + "CN=a";

  private final Ring ring = Bench.RING.snapshot();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);
  private long requests;

  /** A request and its approvals, each field of which the requester chooses. */
  private final class Ask {
    private final Octets content;
    private String name = "app";
    private boolean enclosed = true;
    private Seen seen = Seen.NOTHING;
    private @Nullable FileSubject subject;
    private Optional<Mandate> mandate = Optional.empty();

    Ask(Octets content) {
      this.content = content;
    }

    Ask named(String text) {
      name = text;
      return this;
    }

    Ask asSsh(String namespace) {
      subject =
          new FileSubject("app", 3, FILE.sha256().hex(), "sshsig", Map.of("namespace", namespace));
      return this;
    }

    Ask byDigest() {
      enclosed = false;
      return this;
    }

    Ask seen(Seen stated) {
      seen = stated;
      return this;
    }

    Ask under(Mandate parent) {
      mandate = Optional.of(parent);
      return this;
    }

    TestAttempt votes() {
      TestAttempt attempt = attempt();
      device.ask(message(attempt), Voted.class);
      return attempt;
    }

    void isRefused(String cause) {
      assertThat(device.ask(message(attempt()), Refused.class).refusal().detail()).contains(cause);
    }

    private TestAttempt attempt() {
      long now = Bench.NOW.getEpochSecond();
      SigningRequest request =
          new SigningRequest(
                  1,
                  TestRing.MAIN,
                  "document",
                  TestMandates.entry(name).alg(),
                  "parallel",
                  content.sha256().hex(),
                  content.length(),
                  name,
                  enclosed ? "content" : "digest",
                  TestRing.REQUESTER,
                  now,
                  now + 600,
                  Mandate.nonce(mandate.map(one -> one.parent().id()).orElse(FILE), requests++))
              .withSubject(subject);
      var signer = Bench.TEST_RING.identity(TestRing.REQUESTER);
      SignedRequest signed = SignedRequest.sign(request, signer.publicKey().serial(), signer::sign);
      return new TestAttempt(
          signed,
          Bench.plan(signed, SigningMode.PARALLEL, 1, 1, 2, 3),
          mandate.map(one -> Use.grantSlot(one.parent().request(), 0)).orElse(OptionalInt.empty()));
    }

    private DeviceProtocol message(TestAttempt attempt) {
      SignedRequest signed = attempt.request();
      SignedRequest approved = mandate.map(Mandate::parent).orElse(signed);
      List<String> approvals =
          Stream.of("agent-1-1", "agent-1-2")
              .map(agent ->
                  TestLimits.stating(
                          seen,
                          Bench.approval(agent, approved, 1),
                          AgentKind.MACHINE,
                          Bench.TEST_RING.cardSigner(agent))
                      .jws()
                      .text())
              .toList();
      Prepare prepare =
          new Prepare(
              signed.id(),
              signed.jws().text(),
              enclosed ? content : null,
              attempt.plan(),
              attempt.hash(),
              approvals);
      return mandate.isEmpty()
          ? prepare
          : new PrepareUse(prepare, TestMandates.slot(mandate.get(), 0));
    }
  }

  private void limit(String terms) {
    TestLimits.limit(new TestPeople(Bench.TEST_RING), ring, terms);
  }

  private static Octets ssh(String namespace) {
    return TestMandates.content(
        "SSHSIG\0\0\0\3" + namespace + "\0\0\0\0\0\0\0\6sha256\0\0\0 " + "h".repeat(32));
  }

  @Test
  void theSubjectAndTheBytesMustBeOfTheGroup() {
    limit("format=sshsig +namespace:git");
    new Ask(TAG).asSsh("git").votes();
    new Ask(FILE).seen(Seen.MATCHED).isRefused("signs only as sshsig");
    new Ask(FILE).asSsh("git").seen(Seen.MATCHED).isRefused("not those of the format");
    new Ask(ssh("deb")).asSsh("deb").isRefused("is not for namespace:git");
    new Ask(ssh("deb")).asSsh("git").isRefused("not those of the format");
    new Ask(TestKeySignatures.ofType(0x18))
        .named(TestKeySignatures.NAME)
        .isRefused("no OpenPGP key");
  }

  @Test
  void aDigestNeedsApproversWhoCompared() {
    limit("format=raw");
    new Ask(FILE).byDigest().seen(Seen.SHOWN).isRefused("approval:seen");
    new Ask(FILE).byDigest().seen(Seen.MATCHED).votes();
    new Ask(FILE).byDigest().under(MAKE.batch("app")).seen(Seen.SHOWN).isRefused("approval:seen");
    new Ask(FILE).byDigest().under(MAKE.batch("app")).seen(Seen.MATCHED).votes();
    new Ask(FILE).byDigest().under(MAKE.grant(1)).seen(Seen.MATCHED).isRefused("approval:seen");
    new Ask(FILE).under(MAKE.grant(1)).votes();
  }

  @Test
  void aVoteDoesNotOutlastAStricterLimit() {
    limit("format=raw compare=optional");
    TestAttempt early = new Ask(FILE).byDigest().under(MAKE.grant(1)).votes();
    limit("format=raw compare=always");
    device.restart();
    assertThat(device.ask(early.signPartially(), Refused.class).refusal().check())
        .isEqualTo("approval:seen");
    new Ask(FILE).seen(Seen.SHOWN).isRefused("approval:seen");
  }

  @Test
  void theNameOfAKeySignaturePermitsNothingElse() {
    limit("format=openpgp compare=always");
    Octets binding = TestKeySignatures.ofType(0x18);
    new Ask(binding).named(TestKeySignatures.NAME).seen(Seen.SHOWN).votes();
    new Ask(binding).named(TestKeySignatures.NAME).isRefused("approval:seen");
    new Ask(FILE).named(TestKeySignatures.NAME).byDigest().isRefused("must be enclosed");
    new Ask(TestKeySignatures.ofType(0))
        .named(TestKeySignatures.NAME)
        .isRefused("is not a signature over");
  }

  @Test
  void aCsrHasNoRoomForAFile() throws IOException {
    limit("format=cms compare=always");
    var hidden =
        new Attribute(PKCSObjectIdentifiers.data, new DERSet(new DEROctetString(new byte[9])));
    new Ask(csr("CN=a", new DERSet())).named(CSR).seen(Seen.SHOWN).votes();
    for (Octets other :
        List.of(FILE, csr("CN=a", new DERSet(hidden)), csr("CN=a\nb", new DERSet()))) {
      new Ask(other).named(CSR).seen(Seen.SHOWN).isRefused("is not a CSR");
    }
  }

  private Octets csr(String name, DERSet attributes) throws IOException {
    byte[] key = ring.key(TestRing.MAIN).orElseThrow().verificationKey().getEncoded();
    return Octets.of(
        new CertificationRequestInfo(
                new X500Name(name), SubjectPublicKeyInfo.getInstance(key), attributes)
            .getEncoded());
  }
}
