package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.Decisions;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Admission checks for a new request: everything that the coordinator can verify before it contacts
 * an approver or device. The devices repeat all of these checks (I2).
 */
public final class Admission {
  private Admission() {}

  /**
   * Parses and verifies a request from a client.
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
      AdminDocument.read(
          request.request(),
          content.get().toByteArray(),
          ring); // Must be the next configuration record (I3).
    }
    requireUnlockable(request.request(), content, ring);
    if (UnwrapDocument.isRequested(request.request())
        && !Feature.CUSTODY.in(ring.formatVersion())) {
      throw new EvidenceException(
          "request:purpose",
          "unwrapping needs records of version 3: run 'countersign ring upgrade' first");
    }
    ExpiryCheck.check(request.request(), content, ring, now);
    return request;
  }

  private static void requireUnlockable(
      SigningRequest request, Optional<Octets> content, Ring ring) {
    if (RequestKind.of(request) == RequestKind.GRANT
        && ring.policy().custody().unlock(request.key()).equals(Custody.Storage.REQUEST)) {
      throw new EvidenceException(
          "unlock:grant",
          "key %s has unlock = request, so each signature needs its approvers: use a batch; %s"
              .formatted(request.key(), UnlockHint.unattended(ring, request.key())));
    }
    if (UnlockDocument.isRequested(request)) {
      UnlockDocument document = UnlockDocument.read(request, content.orElse(null));
      Ring.KeySet key = ring.key(request.key()).orElseThrow();
      if (!Feature.CUSTODY.in(ring.formatVersion())
          || !document.ring().equals(ring.genesis().hex())
          || !document.devices().stream().allMatch(device -> key.indexOf(device).isPresent())) {
        throw new EvidenceException(
            "unlock:document", "it must name this ring, and devices that lock key " + key.name());
      }
    }
  }

  /**
   * Applies the key's limits to a request that passed {@link #check}. They depend on the time, so
   * they concern only a request that was not accepted before.
   *
   * @throws EvidenceException {@code content:limit}
   */
  public static void limits(
      SignedRequest signed, Optional<Octets> content, Ring ring, Instant now) {
    Ring.KeySet key = ResolvedRequest.of(signed, content, ring).key();
    LimitRule.require(ring, key, signed.request(), content.orElse(null), now);
    if (Mandate.isMandate(signed.request())
        && Mandate.of(signed, content.orElseThrow()).terms() instanceof Batch batch) {
      List<SigningRequest> entries = Mandate.of(signed, content.get()).entries();
      for (int slot = 0; slot < entries.size(); slot++) {
        LimitRule.require(
            ring, key, entries.get(slot), batch.entries().get(slot).enclosed().orElse(null), now);
      }
    }
  }

  /**
   * Verifies the approvals that were collected in advance and submitted with a request.
   *
   * @param texts compact JWS, at most one per agent and device
   * @throws EvidenceException as {@link SignedApproval#verified}; {@code approval:twice}, {@code
   *     approval:clock}
   */
  public static List<SignedApproval> approvals(
      List<String> texts, SignedRequest request, Ring ring, Instant now) {
    Map<List<String>, SignedApproval> byAgent = new LinkedHashMap<>();
    for (String text : texts) {
      Ring.Party device =
          ring.party(SignedApproval.again(text).approval().device())
              .orElseThrow(() ->
                  new EvidenceException(
                      "approval:device", "names a device that is not in this ring"));
      SignedApproval signed = SignedApproval.verified(text, request, ring, device, now);
      Decisions.requireNotAhead(signed, now);
      String agent = signed.approval().agent();
      if (byAgent.put(List.of(agent, device.name()), signed) != null) {
        throw new EvidenceException("approval:twice", "two approvals are from " + agent);
      }
    }
    return List.copyOf(byAgent.values());
  }

  /**
   * Returns the id of a request without verifying it, so that its rejection can be logged under
   * that id. Empty if the text does not parse.
   */
  public static Optional<Octets> idOf(String text) {
    try {
      Jws jws = JobRequests.parse(text);
      return Optional.of(jws.payloadSha256());
    } catch (EvidenceException e) {
      return Optional.empty();
    }
  }
}
