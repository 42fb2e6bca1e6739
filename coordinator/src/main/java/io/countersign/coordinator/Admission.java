package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.Decisions;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Whether a request may be accepted: everything that the coordinator can know before it asks
 * anybody. The devices check it all again (I2).
 */
public final class Admission {
  private Admission() {}

  /**
   * Reads a request that a client sent.
   *
   * @return the request, verified
   * @throws EvidenceException with the name of the failed check: {@code jws}, {@code request},
   *     {@code request:requester}, {@code request:signature}, {@code request:revoked}, {@code
   *     request:not-yet}, {@code request:expired}, {@code request:key}, {@code request:purpose},
   *     {@code header:alg}, {@code request:form}, {@code request:digest}, {@code request:kind},
   *     {@code content:admin}, {@code ring-record:sequence}, {@code ring-record:change}, and those
   *     of {@link ExpiryCheck}
   */
  public static SignedRequest check(String text, Optional<Octets> content, Ring ring, Instant now) {
    SignedRequest request = SignedRequest.verified(text, ring);
    request.requireRequesterIn(ring);
    request.requireValidAt(now);
    ResolvedRequest.admitted(request, content, ring);
    if (SigningRule.isRingRecord(request.request()) && content.isPresent()) {
      AdminDocument.read(request.request(), content.get().toByteArray(), ring); // I3
    }
    ExpiryCheck.check(request.request(), content, ring, now);
    return request;
  }

  /**
   * Reads approvals that came with a request: its people agreed before it was handed in (M6).
   *
   * @param texts compact JWS, of different agents
   * @throws EvidenceException as {@link SignedApproval#verified}; {@code approval:twice}, {@code
   *     approval:clock}
   */
  public static List<SignedApproval> approvals(
      List<String> texts, SignedRequest request, Ring ring, Instant now) {
    Map<String, SignedApproval> byAgent = new LinkedHashMap<>();
    for (String text : texts) {
      Ring.Party device =
          ring.party(SignedApproval.again(text).approval().device())
              .orElseThrow(
                  () -> new EvidenceException("approval:device", "is for no device of this ring"));
      SignedApproval signed = SignedApproval.verified(text, request, ring, device, now);
      Decisions.requireNotAhead(signed, now);
      String agent = signed.approval().agent();
      if (byAgent.put(agent, signed) != null) {
        throw new EvidenceException("approval:twice", "two approvals are of " + agent);
      }
    }
    return List.copyOf(byAgent.values());
  }

  /** The id of what a client sent, verified or not: what a record of its refusal is about. */
  public static Optional<Octets> idOf(String text) {
    try {
      Jws jws = Jws.parse(text, SigningRequest.TYPE, SignedRequest.MAX_CHARS);
      return Optional.of(jws.payloadSha256());
    } catch (EvidenceException e) {
      return Optional.empty();
    }
  }
}
