package io.countersign.admin.internal.approving;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
          .map(device ->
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

  /** Returns what the approvers state to have seen, under a name such as {@code ben for ada}. */
  Map<String, Seen> seen() {
    Map<String, Seen> byName = new TreeMap<>();
    for (SignedApproval one : verified) {
      String others = one.acting().map(by -> String.join(" and ", by.names()) + " for ").orElse("");
      one.seen()
          .ifPresent(seen -> byName.merge(others + one.approval().agent(), seen, Seen::weaker));
    }
    return byName;
  }

  /** Returns true if an approval in this name states less than was seen now. */
  boolean understate(String approver, Seen now) {
    return verified.stream()
        .filter(one -> one.approval().agent().equals(approver))
        .anyMatch(one -> one.seen().orElse(Seen.NOTHING).compareTo(now) < 0);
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
