package io.countersign.deploy.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRevocationTest {
  @Test
  void onlyCertificatesThatThePersonSignedCanBeChosen() {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    Ring ring = made.freshRing();
    TestPeople people = new TestPeople(made);
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    TestDelegation acts = new TestDelegation(people, ring);
    Instant until = Instant.parse("2027-01-06T00:00:00Z");
    String own = acts.plain("ada", "bo", until);
    String forged =
        DelegationCertificate.read(acts.plain("ada", "cy", until)).sign(people.signer("cy"));
    List<String> listed = List.of(forged, acts.plain("bo", "cy", until), "no JWS", own, own);

    assertThat(NodeRevocation.issuedBy("ada", listed, ring))
        .containsExactly(DelegationCertificate.read(own));
  }
}
