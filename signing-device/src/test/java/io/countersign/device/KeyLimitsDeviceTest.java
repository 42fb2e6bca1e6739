package io.countersign.device;

import static io.countersign.protocol.testing.TestLimits.attribute;
import static io.countersign.protocol.testing.TestLimits.der;
import static io.countersign.protocol.testing.TestLimits.timeStamp;
import static io.countersign.protocol.testing.TestLimits.tstInfo;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestLimits.Tbs;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.Date;
import java.util.OptionalInt;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.Test;

/** A device enforces a key's limits itself, although the coordinator and its quorum agree. */
class KeyLimitsDeviceTest {
  private final Ring ring = Bench.RING.snapshot();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);
  private String purpose = "";

  private void keyFor(String only) {
    purpose = only;
    TestPurposes.revise(Bench.TEST_RING, ring, false, only);
  }

  private void limit(String terms) {
    new TestPeople(Bench.TEST_RING)
        .take(ring, RingChange.of(ring).policy(policy -> policy.with(TestLimits.limits(terms))));
  }

  private Prepare prepare(byte[] content) {
    SignedRequest request =
        TestPurposes.request(Bench.TEST_RING, TestRing.MAIN, purpose, "x", content, Bench.NOW);
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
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

  private void votes(byte[] content) {
    device.ask(prepare(content), Voted.class);
  }

  private Code refuses(byte[] content, String check, String cause) {
    Refusal refusal = device.ask(prepare(content), Refused.class).refusal();
    assertThat(refusal.check()).as(refusal.detail()).isEqualTo(check);
    assertThat(refusal.detail()).contains(cause);
    assertThat(device.record(device.log.size() - 1).text("check")).isEqualTo(check);
    return refusal.code();
  }

  private static byte[] certificate(String host) {
    return new Tbs(Bench.NOW).named(new GeneralName(GeneralName.dNSName, host)).encoded();
  }

  private static byte[] stamp(int offset, int accuracy) {
    ASN1Encodable info = tstInfo(Bench.NOW.plusSeconds(offset), accuracy);
    return timeStamp(info, info);
  }

  @Test
  void refusesACertificateOutsideTheLimits() {
    keyFor("x509");
    votes(certificate("b.org"));
    limit("+dns:a.org max-path-length=no-ca");

    votes(certificate("a.org"));
    assertThat(refuses(certificate("b.org"), "content:limit", "dns:b.org is not permitted"))
        .isEqualTo(Code.NOT_AUTHORIZED);
    refuses(certificate("a.org."), "content:limit", "malformed");
    refuses(new Tbs(Bench.NOW).authority(0).encoded(), "content:limit", "may issue none");
  }

  @Test
  void checksTheTimeOfATokenAgainstItsOwnClock() {
    keyFor("timestamp");

    votes(stamp(-3, 5));
    assertThat(refuses(stamp(-7, 5), "content:time", "5 seconds")).isEqualTo(Code.EXPIRED);
    refuses(stamp(7, 5), "content:time", "5 seconds");
    refuses(stamp(0, 4), "content:limit", "accuracy");
    limit("time-tolerance=9s");
    votes(stamp(7, 9));
  }

  @Test
  void refusesAttributesThatStandForAnotherTime() {
    keyFor("timestamp");
    ASN1Encodable now = tstInfo(Bench.NOW, 5);
    ASN1Encodable earlier = tstInfo(Bench.NOW.minusSeconds(3600), 5);
    ASN1Encodable signingTime =
        attribute(
            PKCSObjectIdentifiers.pkcs_9_at_signingTime,
            new DERUTCTime(Date.from(Bench.NOW.minusSeconds(3600))));
    ASN1Encodable secondCopy = attribute(PKCSObjectIdentifiers.id_ct_TSTInfo, earlier);

    refuses(timeStamp(earlier, now), "content:limit", "message digest");
    refuses(timeStamp(now, now, signingTime), "content:limit", "exactly four");
    refuses(timeStamp(now, now, secondCopy), "content:limit", "repeated");
  }

  @Test
  void aBareTstInfoHasAnyTimeOnlyBeforeVersionThree() {
    keyFor("timestamp");
    byte[] old = der(tstInfo(Bench.NOW.minusSeconds(3600), 5));
    votes(old);
    limit("time-tolerance=5s");

    refuses(old, "content:time", "time-tolerance");
    votes(der(tstInfo(Bench.NOW, 5)));
  }
}
