package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VetoQueueTest {
  @Test
  void resendsUntilADeviceAnswersOrTheRequestExpires() {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    Ring ring = made.ring();
    TestPeople people = new TestPeople(made);
    var key = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, true, false, false);
    people.take(ring, people.handOver(ring, "ada", "bo").policy(policy -> policy.with(key)));
    Instant now = Instant.now();
    SignedRequest request =
        made.request(new byte[] {1}, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", now);
    Dissent dissent =
        new Dissent(
            1,
            request.id().hex(),
            "device-1",
            request.request().digest(),
            "ada",
            Dissent.REFUSE,
            "no",
            now.getEpochSecond());
    String signed =
        SignedDissent.sign(dissent, ring.agent("ada").orElseThrow().serial(), people.signer("ada"))
            .jws()
            .text();
    VetoQueue queue = new VetoQueue();
    var end =
        new DeviceProtocol.Veto(
            request.id(),
            request.jws().text(),
            MandateEnd.sign(request, "0".repeat(32), made.identity(TestRing.REQUESTER)::sign));
    queue.add(end, List.of("device-1")); // The person's veto replaces it.
    queue.add(
        new DeviceProtocol.Veto(request.id(), request.jws().text(), signed),
        List.of("device-1", "device-2"));

    assertThat(queue.first(request.id(), ring, now, any -> true)).hasSize(2);
    assertThat(queue.first(request.id(), ring, now, any -> true)).isEmpty();
    assertThat(queue.round(ring, now, "device-1"::equals))
        .map(SecureChannel.Send::to)
        .containsExactly("device-1");
    queue.answered(request.id(), "device-1");
    assertThat(queue.round(ring, now, any -> true))
        .map(SecureChannel.Send::to)
        .containsExactly("device-2");
    assertThat(
            queue.round(
                ring, Instant.ofEpochSecond(request.request().notAfter() + 3600), any -> true))
        .isEmpty();
    assertThat(queue.isEmpty()).isTrue();
  }
}
