package io.countersign.admin.internal.inbox;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Those of a request's approvals that the coordinator showed and this machine verified. */
record EarlierApprovals(Ring ring, List<SignedApproval> verified) {

  static EarlierApprovals of(Ring ring, Approver.VerifiedRequest asked) {
    return new EarlierApprovals(
        ring,
        asked.chains().values().stream()
            .flatMap(List::stream)
            .flatMap(text -> verify(ring, asked.signed(), text).stream())
            .toList());
  }

  /** Judges an approval as of its own time, so that an ended request still shows its comments. */
  private static Optional<SignedApproval> verify(Ring ring, SignedRequest request, String text) {
    try {
      Approval stated = SignedApproval.again(text).approval();
      return ring.party(stated.device())
          .map(
              device ->
                  SignedApproval.verified(
                      text, request, ring, device, Instant.ofEpochSecond(stated.issued())));
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }

  /** Returns the comments by their authors. */
  Map<String, String> comments() {
    Map<String, String> comments = new LinkedHashMap<>();
    verified.forEach(approval -> comments.putAll(approval.comments()));
    return comments;
  }

  /** Returns true if a person counts under another name at every device of an approver. */
  boolean preclude(String person, String approver) {
    Set<String> devices =
        verified.stream()
            .filter(one -> one.names().contains(person) && !one.approval().agent().equals(approver))
            .map(one -> one.approval().device())
            .collect(Collectors.toSet());
    return ring.registrations(approver).stream().allMatch(at -> devices.contains(at.device()));
  }
}
