package io.countersign.device.internal.ledger;

import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a device keeps of the signatures behind a vote: enough to judge them again under a later
 * configuration record, and far smaller than the signatures.
 *
 * @param requesterSerial serial of the key that signed the request
 * @param approvers the approvers who formed the quorum
 * @param chain true if each approval follows the one before it
 * @param seen the weakest statement among the approvals
 * @param until earliest expiry of the approvals, or that of the request if it takes none, in epoch
 *     seconds
 * @param mandate the batch or grant that they approved, if not the request itself
 * @param job the whole request if a CI job signed it, because no serial describes its token
 */
public record VoteEvidence(
    String requesterSerial,
    List<Approver> approvers,
    boolean chain,
    Seen seen,
    long until,
    Optional<Parent> mandate,
    Optional<SignedRequest> job) {
  public VoteEvidence {
    approvers = List.copyOf(approvers);
  }

  /**
   * The signer of one approval.
   *
   * @param device the device that the approval names
   * @param serial serial of the card that signed it, or that signed its delegation
   * @param acting the delegates or the role's holder who gave it
   */
  public record Approver(String name, String device, String serial, Optional<Acting> acting) {}

  /** The request of a batch or grant, without its signature, and the slot that was voted for. */
  public record Parent(Octets id, SigningRequest request, int slot) {}

  /** Returns the delegations and roles behind the approvals. */
  public List<Acting> acting() {
    return approvers.stream().flatMap(one -> one.acting().stream()).toList();
  }

  /** Returns the slot that the vote's header covers. */
  public OptionalInt grantSlot() {
    return mandate
        .map(parent -> Use.grantSlot(parent.request(), parent.slot()))
        .orElse(OptionalInt.empty());
  }

  /** Summarizes verified approvals. Names are interned, because thousands of votes repeat them. */
  static VoteEvidence of(SignedRequest request, List<String> texts, Optional<Slot> slot) {
    List<SignedApproval> approvals = texts.stream().map(SignedApproval::again).toList();
    boolean chain = true;
    for (int i = 0; chain && i < approvals.size(); i++) {
      String after = approvals.get(i).after();
      chain =
          i == 0 ? after.isEmpty() : !after.isEmpty() && after.equals(approvals.get(i - 1).link());
    }
    return new VoteEvidence(
        request.jws().keyId().intern(),
        approvals.stream().map(VoteEvidence::approver).toList(),
        chain,
        approvals.stream().map(Comparison::stated).reduce(Seen.MATCHED, Seen::weaker),
        approvals.stream()
            .mapToLong(one -> one.approval().expires())
            .min()
            .orElse(request.request().notAfter()),
        slot.map(one -> new Parent(one.mandate().id(), one.mandate().request(), one.number())),
        Optional.of(request).filter(signed -> JobRequests.isSignedByJob(signed.jws())));
  }

  private static Approver approver(SignedApproval signed) {
    Optional<Acting> acting = signed.acting();
    String serial =
        acting
            .flatMap(Acting::certificate)
            .map(DelegationCertificate::card)
            .orElse(signed.jws().keyId());
    return new Approver(
        signed.approval().agent().intern(),
        signed.approval().device().intern(),
        serial.intern(),
        acting);
  }
}
