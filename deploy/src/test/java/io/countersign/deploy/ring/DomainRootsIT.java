package io.countersign.deploy.ring;

import static io.countersign.deploy.ring.UnwrapRing.KEY;
import static io.countersign.deploy.ring.UnwrapRing.MADE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Unwrapping;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.internal.unwrap.RingSecret;
import io.countersign.protocol.internal.unwrap.RootSecrets;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.internal.unwrap.WrappedSecret;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who gets a domain's root key without a capsule of their own. */
class DomainRootsIT {
  private static final Services.Domain DOMAIN = new Services.Domain("live", false, KEY, "", 0);
  private static final RingSecret DERIVED = RootSecrets.derivedRoot(DOMAIN);
  private static final String STORED = DomainRoots.describe("ab".repeat(16), DOMAIN);

  private final UnwrapRing ring = new UnwrapRing();

  private void enrol(String name) throws Exception {
    ring.enrolService(name, DOMAIN);
  }

  private void recordThatTheRootIsDerived() {
    ring.take(
        RingChange.of(ring.ring()).policy(p -> p.services(s -> s.with(DomainRoots.entry(DOMAIN)))));
  }

  private void askAsTheRequester() {
    ring.requester = TestRing.REQUESTER;
    ring.identity = MADE.identity(TestRing.REQUESTER);
  }

  private RingSecret capsuleOf(String owner) {
    return RootSecrets.handedOver(
        WrappedSecret.wrap(ring.ring(), KEY, owner, STORED, new byte[] {7}, new SecureRandom()));
  }

  private byte[] opened(RingSecret secret) throws Exception {
    try (Unwrapping unwrapping = new Unwrapping(ring, secret)) {
      assertThat(unwrapping.await(Duration.ZERO).state()).isEqualTo("completed");
      return unwrapping.secret().orElseThrow();
    }
  }

  /** The coordinator refuses, and so does a device that is asked nevertheless. */
  private void refused(RingSecret secret, String why) {
    UnwrapDocument document = secret.document(Octets.of(AgreementKey.fresh().spki()), List.of());
    Octets content = document.encode();
    SignedRequest request =
        ring.request(
            KEY,
            ToBeSigned.of(
                document.title(),
                Purposes.UNWRAP,
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                content.toByteArray()));
    assertThatThrownBy(() -> ring.run(request, content, Duration.ZERO)).hasMessageContaining(why);
    Octets keyId = ring.key().sharing(SigningMode.PARALLEL).orElseThrow().keyId().octets();
    var plan = new DeviceProtocol.Plan(1, "parallel", keyId, 0, 0, List.of(1, 2));
    var prepare =
        new DeviceProtocol.Prepare(
            request.id(), request.jws().text(), content, plan, request.id(), List.of());
    var answer = (DeviceProtocol.Refused) ring.tell("device-1", prepare).get(0);
    assertThat(answer.refusal().detail()).contains(why);
  }

  @Test
  void everyServiceOfTheDomainGetsTheSameKeyFromAnyDevicesAndShares() throws Exception {
    enrol("one");
    recordThatTheRootIsDerived();
    byte[] root = opened(DERIVED);
    ring.take(RingChange.of(ring.ring()).revoke("one"));
    ring.reshare(RingChange.of(ring.ring()).refresh(KEY));
    enrol("two");
    ring.down.add("device-1");

    assertThat(opened(DERIVED)).hasSize(32).isEqualTo(root);
  }

  @Test
  void nobodyElseGetsADerivedKey() throws Exception {
    enrol("one");
    refused(DERIVED, "no such derived root key");
    recordThatTheRootIsDerived();
    refused(
        RootSecrets.derivedRoot(new Services.Domain("other", false, KEY, "", 0)),
        "no such derived root key");
    askAsTheRequester();
    refused(DERIVED, "no service of the domain");
  }

  @Test
  void onlyTheCapsuleOfARevokedServiceIsHandedOverAndOnlyWithinItsDomain() throws Exception {
    enrol("one");
    enrol("two");
    refused(capsuleOf("one"), "not the root key of a revoked service");
    refused(capsuleOf(TestRing.REQUESTER), "not the root key of a revoked service");
    ring.take(RingChange.of(ring.ring()).revoke("one"));

    assertThat(opened(capsuleOf("one"))).containsExactly(7);
    askAsTheRequester();
    refused(capsuleOf("one"), "no service of the domain");
  }
}
