package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.offline.EvidenceReport.Approver;
import io.countersign.protocol.offline.EvidenceReport.OnBehalf;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that the approvals of a request met a device's {@link Quorum} (I2). */
final class ApprovalCheck {
  private static final Set<String> LAPSED =
      Set.of(
          "approval:revoked",
          "approval:expired",
          "delegation:revoked",
          "delegation:expired",
          Comparison.CHECK);

  private final Ring ring;
  private final SignedRequest request;
  private final Optional<SignedRequest> mandate;
  private final List<SigningRequest> asked;
  private final Instant signedAt;

  /**
   * @param ring the configuration at the time of signing
   * @param asked the request that was signed, or a slice's entries
   * @param mandate the batch or grant that was approved in place of the request
   * @param signedAt the time of signing
   */
  ApprovalCheck(
      Ring ring,
      SignedRequest request,
      List<SigningRequest> asked,
      Optional<SignedRequest> mandate,
      Instant signedAt) {
    this.asked = asked;
    this.mandate = mandate;
    this.ring = ring;
    this.request = request;
    this.signedAt = signedAt;
  }

  /**
   * Returns the approvers who count. Revoked, expired and too weak approvals are skipped, as a
   * device does; any other defect means tampering.
   *
   * @throws EvidenceException {@code quorum} if too few remain, or {@code approval:revoked} or
   *     {@code approval:expired} if that is the cause; {@code approval:twice} for a duplicate;
   *     {@code approval:chain} for a broken chain; or as {@link SignedApproval#verified}
   */
  List<Approver> approved(Ring.Party device, List<String> approvals) {
    Quorum quorum =
        mandate
            .map(parent -> Quorum.ofUse(ring, parent.request(), asked, device.name()))
            .orElseGet(() -> Quorum.of(ring, request.request(), device.name()));
    Ring.Party approving = ring.party(quorum.approvingDevice()).orElseThrow();
    List<SignedApproval> valid = new ArrayList<>();
    Optional<EvidenceException> lapsed = Optional.empty();
    for (String text : approvals) {
      try {
        SignedApproval one =
            SignedApproval.verified(text, mandate.orElse(request), ring, approving, judged(text));
        quorum.comparison().require(one);
        String agent = one.approval().agent();
        if (names(valid).contains(agent)) {
          throw twice(agent, device);
        }
        // A machine's rules may allow some uses of a batch or grant and not others.
        if (quorum.isEntitled(ring.agent(agent, approving.name()).orElseThrow())) {
          valid.add(one);
        }
      } catch (EvidenceException e) {
        if (!LAPSED.contains(e.check())) {
          throw e;
        }
        lapsed = Optional.of(e);
      }
    }
    List<SignedApproval> counting = quorum.counting(valid);
    List<String> names = names(counting);
    if (names.size() < valid.size() && lapsed.isEmpty()) {
      for (int i = 1; i < valid.size(); i++) {
        Optional<String> twice = Quorum.shared(valid.get(i), valid.subList(0, i));
        if (twice.isPresent()) {
          throw twice(twice.get(), device);
        }
      }
      throw new EvidenceException(
          "approval:chain",
          "the approvals of %s at %s do not form one chain"
              .formatted(String.join(", ", names(valid)), device.name()));
    }
    if (names.size() < quorum.need()) {
      throw lapsed.orElseGet(() -> tooFew(device, names, quorum.need()));
    }
    return counting.stream().map(this::approver).toList();
  }

  private Approver approver(SignedApproval signed) {
    String name = signed.approval().agent();
    // Verifiers count builds by this comment, so a node must not pass for a second one.
    String comment = signed.comments().getOrDefault(name, "");
    boolean posing =
        ring.policy().kind(name) == AgentKind.MACHINE
            && comment.startsWith(Rebuilders.COMMENT)
            && !comment.equals(Rebuilders.COMMENT + ring.agent(name).orElseThrow().node());
    boolean granted =
        mandate.filter(one -> RequestKind.of(one.request()) == RequestKind.GRANT).isPresent();
    return new Approver(
        name,
        ring.policy().kind(name),
        signed.approval().device(),
        signed.acting().map(ApprovalCheck::onBehalf),
        posing ? Map.of() : signed.comments(),
        signed.seen().map(seen -> granted ? Seen.NOTHING : seen));
  }

  private static OnBehalf onBehalf(Acting acting) {
    return acting
        .certificate()
        .map(terms ->
            new OnBehalf(terms.kind(), acting.names(), terms.id(), terms.until(), acting.text()))
        .orElseGet(() -> new OnBehalf("role", acting.names(), "", 0, acting.text()));
  }

  private static EvidenceException twice(String name, Ring.Party device) {
    return new EvidenceException("approval:twice", name + " counts once at " + device.name());
  }

  /**
   * Returns the time at which to judge an approval. With an access policy, an approval may end long
   * before its request, so it gets the tolerance that {@link Handout#judged} gives the request.
   */
  private Instant judged(String approval) {
    long expires = SignedApproval.expiryOf(approval);
    long late = signedAt.getEpochSecond() - expires;
    boolean tolerated =
        Feature.POLICY.in(ring.formatVersion())
            && late > 0
            && late <= SignedRequest.CLOCK_SKEW_SECONDS;
    return tolerated ? Instant.ofEpochSecond(expires) : signedAt;
  }

  private static List<String> names(List<SignedApproval> approvals) {
    return approvals.stream().map(one -> one.approval().agent()).toList();
  }

  private static EvidenceException tooFew(Ring.Party device, List<String> names, int need) {
    return new EvidenceException(
        "quorum",
        "people %d of %d at %s (approved: %s)"
            .formatted(
                names.size(),
                need,
                device.name(),
                names.isEmpty() ? "nobody" : String.join(", ", names)));
  }
}
