package io.countersign.protocol.testing;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import java.time.Duration;
import java.time.Instant;

/** Requests for ring records under a chosen name, and their approvals. */
public final class RecordRequests {
  /** The name that declares the first record of a test ring a renewal. */
  public static final String RENEWAL = "renewal-1-of-test";

  private RecordRequests() {}

  /** Returns the change that extends every card to a year after a time. */
  public static RingChange extendAll(Ring ring, Instant now) {
    RingChange change = RingChange.of(ring);
    ring.record().cards().keySet().forEach(a -> change.extend(a, now.plus(Duration.ofDays(365))));
    return change;
  }

  /** Returns a request to the admin key. */
  public static SignedRequest named(TestRing made, String name, byte[] document, Instant now) {
    SigningRequest r = made.adminRequest(document, now).request();
    IdentitySigner signer = made.identity(TestRing.REQUESTER);
    return SignedRequest.sign(
        new SigningRequest(
            r.v(),
            r.key(),
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            name,
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce()),
        signer.publicKey().serial(),
        signer::sign);
  }

  /** Returns an agent's approval for the whole validity of a request. */
  public static String approval(TestRing made, String name, SignedRequest signed) {
    Ring.Agent agent = made.ring().agent(name).orElseThrow();
    SigningRequest request = signed.request();
    Approval approval =
        new Approval(
            Approval.VERSION,
            signed.id().hex(),
            agent.device(),
            made.ring().party(agent.device()).orElseThrow().serial(),
            request.digest(),
            request.key(),
            request.purpose(),
            name,
            request.notBefore(),
            request.notAfter());
    return SignedApproval.sign(approval, agent.serial(), made.cardSigner(name)).jws().text();
  }
}
