package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.internal.unwrap.WrappedSecret;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.DecryptPartially;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal.Code;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** A vote to unwrap releases no signature, and a vote to sign releases no decryption. */
class UnwrapCheckTest {
  @Test
  void aKeyThatSignsNeverUnwraps() {
    CoreDevice device = new CoreDevice(1);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    attempt.votedBy(device);

    assertThat(
            assertRefuses(
                    device,
                    new DecryptPartially(attempt.signPartially(), Octets.of(Bench.DOCUMENT)),
                    Code.NOT_AUTHORIZED,
                    "request:purpose")
                .detail())
        .contains("never unwraps");
  }

  @Test
  void aKeyThatUnwrapsNeverSigns() {
    String name = "vault";
    TestRing made = Bench.TEST_RING;
    Ring ring = Bench.RING.snapshot();
    FurtherKey key = FurtherKey.of(ring, name, Purposes.UNWRAP);
    new TestPeople(made)
        .take(
            ring,
            key.addedTo(
                made, ring, ring.record().cards().keySet(), made.identity(TestRing.REQUESTER)));
    ShareVault.Held share =
        new ShareVault.Held(
            name, key.shared(), key.dealing().share(Family.ADD, 1).load(Bench.ENGINE));
    CoreDevice device =
        new CoreDevice(
            1,
            DeviceLimits.DEFAULT,
            new ShareVault(
                Bench.ENGINE, List.of(share), ShareVault.wanted(ring, Bench.device(1)), List.of()),
            ring);
    UnwrapDocument document =
        WrappedSecret.wrap(
                ring, name, TestRing.REQUESTER, "a note", new byte[1], new SecureRandom())
            .document(Octets.of(Bench.agreement(1).spki()), List.of());
    SignedRequest request =
        TestPurposes.request(
            made,
            name,
            Purposes.UNWRAP,
            document.title(),
            document.encode().toByteArray(),
            Bench.NOW);
    Plan plan = Bench.plan(key.shared(), SigningMode.PARALLEL, 1, 1, 2, 4);
    Octets header =
        new SessionHeaders(ring)
            .header(
                ring.key(name).orElseThrow(),
                request.request(),
                request.id(),
                plan,
                OptionalInt.empty())
            .hash()
            .octets();
    device.ask(
        new Prepare(
            request.id(),
            request.jws().text(),
            document.encode(),
            plan,
            header,
            Bench.approvals(request, 1)),
        Voted.class);

    assertRefuses(
        device,
        new SignPartially(request.id(), 1, header, List.of()),
        Code.NOT_AUTHORIZED,
        "request:purpose");
  }
}
