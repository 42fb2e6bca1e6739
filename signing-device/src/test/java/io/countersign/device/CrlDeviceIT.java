package io.countersign.device;

import static io.countersign.protocol.testing.TestCrls.UNNUMBERED;
import static io.countersign.protocol.testing.TestCrls.crl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.bouncycastle.asn1.x509.CRLReason.certificateHold;
import static org.bouncycastle.asn1.x509.CRLReason.keyCompromise;
import static org.bouncycastle.asn1.x509.CRLReason.removeFromCRL;
import static org.bouncycastle.asn1.x509.CRLReason.superseded;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.KnownCrl;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.ShowCrl;
import io.countersign.protocol.wire.DeviceProtocol.ShowExpired;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.time.Clock;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.ResponderID;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.oiw.OIWObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.IssuingDistributionPoint;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A device undoes no revocation that it knows, although the coordinator and its quorum agree. */
class CrlDeviceIT {
  private static final ASN1GeneralizedTime NOW = new DERGeneralizedTime(Date.from(Bench.NOW));

  private final Ring ring = Bench.RING.snapshot();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);
  private int requests;

  @BeforeEach
  void makeItACa() {
    TestPurposes.revise(Bench.TEST_RING, ring, false, "x509", "crl", "ocsp");
  }

  private SignedRequest request(String purpose, byte[] content) {
    return TestPurposes.request(
        Bench.TEST_RING, TestRing.MAIN, purpose, "n" + requests++, content, Bench.NOW);
  }

  private Prepare prepare(String purpose, byte[] content) {
    return prepare(request(purpose, content), content, SigningMode.PARALLEL, 1);
  }

  private Prepare prepare(SignedRequest request, byte[] content, SigningMode mode, int attempt) {
    Plan plan = Bench.plan(request, mode, attempt, 1, 2, 3);
    Octets hash =
        new SessionHeaders(ring)
            .header(
                ring.key(TestRing.MAIN).orElseThrow(),
                request.request(),
                request.id(),
                plan,
                OptionalInt.empty())
            .hash()
            .octets();
    return new Prepare(
        request.id(),
        request.jws().text(),
        Octets.of(content),
        plan,
        hash,
        Bench.approvals(request, 1));
  }

  private static List<Vote> votesFor(Prepare prepare) {
    HeaderHash header = new HeaderHash(prepare.header());
    return prepare.plan().signers().stream()
        .map(i ->
            new Vote(
                i, Octets.of(Bench.identity(i).sign(SignedOctets.vote(header, i).toByteArray()))))
        .toList();
  }

  private static DeviceProtocol release(Prepare prepare) {
    return new DeviceProtocol.SignPartially(
        prepare.request(), prepare.plan().attempt(), prepare.header(), votesFor(prepare));
  }

  private Prepare votes(byte[] crl) {
    Prepare prepare = prepare("crl", crl);
    device.ask(prepare, Voted.class);
    return prepare;
  }

  private void signs(byte[] crl) {
    device.ask(release(votes(crl)), PartiallySigned.class);
  }

  private void refuses(byte[] crl, String cause) {
    refuses(prepare("crl", crl), cause);
  }

  private void refuses(DeviceProtocol message, String cause) {
    Refusal refusal = device.ask(message, Refused.class).refusal();
    assertThat(refusal.check()).as(refusal.detail()).isEqualTo("ca:behind");
    assertThat(refusal.detail()).contains(cause, "countersign ca crl --recover --key main");
    assertThat(refusal.code()).as("no lock-out for a restored coordinator").isEqualTo(Code.EXPIRED);
  }

  private static byte[] ocsp(byte[] keyHash, long serial, CertStatus status) throws IOException {
    DEROctetString hash = new DEROctetString(keyHash);
    CertID id =
        new CertID(
            new AlgorithmIdentifier(OIWObjectIdentifiers.idSHA1),
            hash,
            hash,
            new ASN1Integer(serial));
    SingleResponse answer = new SingleResponse(id, status, NOW, NOW, (Extensions) null);
    return new ResponseData(new ResponderID(hash), NOW, new DERSequence(answer), (Extensions) null)
        .getEncoded();
  }

  private Prepare status(long serial, CertStatus status) throws IOException {
    return prepare("ocsp", ocsp(new byte[20], serial, status));
  }

  private static CertStatus revoked(int reason) {
    return new CertStatus(new RevokedInfo(NOW, CRLReason.lookup(reason)));
  }

  private static Extension deltaOf(int base) throws IOException {
    return new Extension(Extension.deltaCRLIndicator, true, new ASN1Integer(base).getEncoded());
  }

  @Test
  void aCrlNeedsAHigherNumberAndEveryRevocationAlsoAfterARestart() {
    signs(crl(5, 10, 11));
    device.restart();

    refuses(crl(5, 10, 11, 12), "number 5");
    refuses(crl(4, 10, 11), "number 5");
    refuses(crl(6, 10, 12), "serial b");
    refuses(crl(UNNUMBERED, 10), "serial b");
    refuses(crl(6, certificateHold, LongStream.of(10, 11)), "serial ");
    refuses(crl(6, superseded, LongStream.of(10, 11)), "serial a");
    signs(crl(5, 10, 11));
    signs(crl(9, 12, 11, 10));
    refuses(crl(10, 10, 11), "serial c");
  }

  @Test
  void aHoldMayBeLiftedAndAReasonMayBecomeGraver() throws IOException {
    signs(crl(1, certificateHold, LongStream.of(7)));
    device.ask(status(7, new CertStatus()), Voted.class);
    signs(crl(2, superseded, LongStream.of(10)));
    signs(crl(3, keyCompromise, LongStream.of(10)));

    refuses(crl(4, superseded, LongStream.of(10)), "serial a");
  }

  @Test
  void aRevokedCertificateGetsNoOtherStatus() throws IOException {
    signs(crl(1, 10));

    refuses(status(10, new CertStatus()), "serial a");
    refuses(status(10, revoked(certificateHold)), "serial a");
    device.ask(status(10, revoked(keyCompromise)), Voted.class);
    device.ask(status(11, new CertStatus()), Voted.class);
  }

  @Test
  void aVoteBindsNothingAndTheReleaseIsCheckedAgain() {
    Prepare forgetful = votes(crl(2, 11));
    Prepare rival = votes(crl(1, 12));
    signs(crl(1, 10));

    refuses(release(forgetful), "serial a");
    refuses(release(rival), "number 1");
  }

  @Test
  void aVoteFromBeforeARestartNeedsANewAttempt() {
    SignedRequest request = request("crl", crl(1, 10));
    Prepare first = prepare(request, crl(1, 10), SigningMode.PARALLEL, 1);
    device.ask(first, Voted.class);
    device.restart();

    assertThat(device.ask(release(first), Refused.class).refusal().code())
        .isEqualTo(Code.ATTEMPT_USED);
    Prepare second = prepare(request, crl(1, 10), SigningMode.PARALLEL, 2);
    device.ask(second, Voted.class);
    device.ask(release(second), PartiallySigned.class);
    device.restart();
    device.ask(release(second), PartiallySigned.class);
  }

  @Test
  void aHopBindsAsAPartialSignatureDoes() {
    SigningRequest r = request("crl", crl(1, 10)).request();
    SignedRequest request =
        Bench.sign(
            new SigningRequest(
                r.v(),
                r.key(),
                r.purpose(),
                r.alg(),
                SigningRequest.MODE_ANY,
                r.digest(),
                r.size(),
                r.name(),
                r.form(),
                r.requester(),
                r.notBefore(),
                r.notAfter(),
                r.nonce()));
    int attempt = 1;
    while (AttemptPlan.order(List.of(1, 2, 3), request.id(), attempt).get(0) != 1) {
      attempt++;
    }
    Prepare prepare = prepare(request, crl(1, 10), SigningMode.SERIAL, attempt);
    device.ask(prepare, Voted.class);
    device.ask(
        new DeviceProtocol.SignHop(
            request.id(), attempt, prepare.header(), votesFor(prepare), List.of()),
        DeviceProtocol.HopSigned.class);

    refuses(crl(2), "serial a");
  }

  @Test
  void aDeltaCrlMayOmitOnlyWhatItsBaseHas() throws IOException {
    signs(crl(5, 10));

    signs(crl(6, keyCompromise, LongStream.of(11), deltaOf(5)));
    refuses(crl(6, keyCompromise, LongStream.of(11), deltaOf(4)), "serial a");
    refuses(crl(7, removeFromCRL, LongStream.of(10), deltaOf(5)), "serial a");
    refuses(crl(7, superseded, LongStream.of(10), deltaOf(5)), "serial a");
    signs(crl(6, 10, 11));
  }

  @Test
  void partitionsDoNotBindEachOtherAndUndoNoCompleteCrl() throws IOException {
    Extension part =
        new Extension(
            Extension.issuingDistributionPoint,
            true,
            new IssuingDistributionPoint(null, true, false).getEncoded());
    signs(crl(1, keyCompromise, LongStream.of(20), part));
    signs(crl(1, keyCompromise, LongStream.of(21), part));
    signs(crl(1, 10));

    refuses(crl(2, keyCompromise, LongStream.of(20), part), "serial a");
  }

  @Test
  void aCrlThatCannotBeComparedIsRefusedOnceThereAreRevocations() {
    byte[] indefinite = Arrays.copyOf(crl(2), crl(2).length + 2);
    indefinite[1] = (byte) 0x80;
    signs(crl(1, 10));

    assertThat(device.ask(prepare("crl", indefinite), Refused.class).refusal().detail())
        .contains("DER");
  }

  private static Octets signed(byte[] content) {
    return TestCrls.signed(Bench.TEST_RING, content);
  }

  private static ShowCrl shown(Octets crl) {
    return new ShowCrl(1, TestRing.MAIN, 0, 1, crl);
  }

  private static ShowExpired expired(Octets... certificates) {
    return new ShowExpired(1, TestRing.MAIN, List.of(certificates));
  }

  private static Octets leaf(long serial, String notAfter) {
    return signed(TestCrls.leaf(serial, Bench.mainKey().publicKey(), notAfter));
  }

  private static Octets forged(Octets signed) {
    byte[] bytes = signed.toByteArray();
    bytes[bytes.length - 1] ^= 1;
    return Octets.of(bytes);
  }

  private CrlKnown known(int from, int limit) {
    return device.ask(new DeviceProtocol.AskCrl(1, TestRing.MAIN, from, limit), CrlKnown.class);
  }

  @Test
  void aCrlThatOthersSignedBindsOnceItIsShown() {
    assertThat(device.ask(shown(forged(signed(crl(3, 10)))), Refused.class).refusal().check())
        .isEqualTo("ca:unsigned");
    assertThat(known(0, 0).number()).isEqualTo("-1");

    assertThat(device.ask(shown(signed(crl(3, 10))), CrlKnown.class).number()).isEqualTo("3");
    device.ask(shown(signed(crl(3, 10))), CrlKnown.class);
    device.ask(shown(signed(crl(2, 9))), CrlKnown.class);
    assertThat(device.kinds()).containsExactly("refused", "node-crl");
    device.ask(shown(signed(crl(3, 11))), CrlKnown.class);
    device.restart();

    assertThat(known(0, 9).entries()).containsExactly("a:1577836800:1", "b:1577836800:1");
    refuses(crl(4, 11), "serial a");
  }

  @Test
  void onlyAnExpiredCertificateOfTheKeyEndsItsRevocation() {
    signs(crl(1, 10, 11));
    Octets old = leaf(10, "2021-01-01T00:00:00Z");

    device.ask(expired(forged(old)), Refused.class);
    device.ask(expired(signed(crl(1))), Refused.class);
    refuses(crl(2, 11), "serial a");
    device.ask(expired(old, leaf(11, "2089-01-01T00:00:00Z")), CrlKnown.class);
    device.restart();

    refuses(crl(2), "serial b");
    signs(crl(2, 11));
  }

  @Test
  void aResponderWithItsOwnKeyIsBoundByTheCaThatItNames() throws Exception {
    signs(crl(1, 10));
    Ring.KeySet ca = ring.key(TestRing.MAIN).orElseThrow();
    RevokedSet revoked = device.state().ledger().crls().of(ca).revoked();
    byte[] bits =
        SubjectPublicKeyInfo.getInstance(ca.publicKey().getEncoded()).getPublicKeyData().getBytes();
    Octets good =
        Octets.of(ocsp(MessageDigest.getInstance("SHA-1").digest(bits), 10, new CertStatus()));

    RevocationRule.requireOcsp(
        "responder", ca, revoked, Octets.of(ocsp(new byte[20], 10, new CertStatus())), Bench.NOW);
    assertThatThrownBy(() -> RevocationRule.requireOcsp("responder", ca, revoked, good, Bench.NOW))
        .hasMessageStartingWith("ca:behind");
  }

  @Test
  void aLargeCrlIsShownInPiecesLoggedOnceAndKeptInASnapshot() {
    byte[] der = signed(TestCrls.large(1)).toByteArray();
    for (int index = 0; index < 3; index++) {
      int from = index * ShowCrl.PIECE_BYTES;
      byte[] piece =
          Arrays.copyOfRange(der, from, Math.min(der.length, from + ShowCrl.PIECE_BYTES));
      device.ask(new ShowCrl(1, TestRing.MAIN, index, 3, Octets.of(piece)), CrlKnown.class);
    }
    int logged = device.log.size();
    signs(TestCrls.large(2));
    assertThat(device.kinds().subList(logged, device.log.size()))
        .containsExactly("vote", "node-crl", "release");
    assertThat(known(25_999, 5).entries()).hasSize(1);

    List<LogEntry> snapshot = LedgerSnapshot.entries(device.state().ledger()).toList();
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, Clock.systemUTC());
    snapshot.forEach(entry -> replay.accept(LogRecord.of(Bench.NOW, entry)));
    KnownCrl restored = replay.ledger().crls().of(Bench.mainKey());
    assertThat(restored.number()).isEqualTo(2);
    assertThat(restored.digest()).isEqualTo(Octets.of(TestCrls.large(2)).sha256());
    assertThat(restored.revoked().size()).isEqualTo(26_000);

    device.log.subList(logged - 1, device.log.size()).clear();
    device.restart();
    assertThat(known(0, 0).digest()).as("a CRL that is logged in part").isEqualTo(Octets.EMPTY);
  }

  @Test
  void aRevocationIsNotPostponed() throws IOException {
    signs(crl(1, 10));
    byte[] later =
        new String(crl(2, 10), StandardCharsets.ISO_8859_1)
            .replace("200101000000Z", "490101000000Z")
            .getBytes(StandardCharsets.ISO_8859_1);
    var time = new DERGeneralizedTime("20490101000000Z");

    refuses(later, "postpones the revocation of serial a");
    refuses(
        status(10, new CertStatus(new RevokedInfo(time, CRLReason.lookup(keyCompromise)))),
        "serial a");
  }

  @Test
  void aRevokedSerialNumberGetsNoCertificateThatCouldExpireFirst() {
    signs(crl(1, 10));
    PublicKey key = Bench.mainKey().publicKey();
    Prepare twin = prepare("x509", TestCrls.leaf(10, key, "2021-01-01T00:00:00Z"));

    assertThat(device.ask(twin, Refused.class).refusal().check()).isEqualTo("ca:serial");
    device.ask(prepare("x509", TestCrls.leaf(11, key, "2021-01-01T00:00:00Z")), Voted.class);
  }
}
