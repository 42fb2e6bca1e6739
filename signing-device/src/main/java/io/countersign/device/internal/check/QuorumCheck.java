package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.Printable;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.Quorum;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the approvals of a request meet this device's {@link Quorum} (I2). Invalid approvals
 * are ignored, and are listed in the refusal if the quorum is missed.
 */
public final class QuorumCheck {
  private final Ring ring;
  private final Ring.Party self;
  private final int approvalsMax;

  public QuorumCheck(Ring ring, Ring.Party self, int approvalsMax) {
    this.ring = ring;
    this.self = self;
    this.approvalsMax = approvalsMax;
  }

  /**
   * Returns exactly as many valid approvals as the quorum needs, one per approver, for the log. A
   * chain keeps its order.
   *
   * @throws RefusalException {@code approvals} if too many were sent, {@code quorum} if too few are
   *     valid
   */
  public List<String> require(SignedRequest request, List<String> approvals, Instant now) {
    return require(Quorum.of(ring, request.request(), self.name()), request, approvals, now);
  }

  /** Does the same with the approvals of the batch or grant that covers a request. */
  public List<String> requireOfMandate(
      SignedRequest mandate, SignedRequest use, List<String> approvals, Instant now) {
    return require(
        Quorum.ofUse(ring, mandate.request(), use.request(), self.name()), mandate, approvals, now);
  }

  private List<String> require(
      Quorum quorum, SignedRequest request, List<String> approvals, Instant now) {
    if (approvals.size() > approvalsMax) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "approvals",
          approvals.size() + " approvals came, at most " + approvalsMax);
    }
    List<String> reasons = new ArrayList<>();
    List<SignedApproval> counting = quorum.counting(approvals, request, now, reasons::add);
    if (counting.size() < quorum.need()) {
      throw new RefusalException(missing(quorum, counting, reasons));
    }
    return counting.stream().limit(quorum.need()).map(one -> one.jws().text()).toList();
  }

  private Refusal missing(Quorum quorum, List<SignedApproval> counting, List<String> reasons) {
    int need = quorum.need();
    List<String> approved = counting.stream().map(one -> one.approval().agent()).toList();
    List<String> others =
        quorum.entitled().stream()
            .filter(agent -> !ring.revokes(agent) && !approved.contains(agent.name()))
            .map(Ring.Agent::name)
            .toList();
    String detail =
        "people "
            + approved.size()
            + " of "
            + need
            + " at "
            + quorum.approvingDevice()
            + " (approved: "
            + (approved.isEmpty() ? "nobody" : String.join(", ", approved))
            + "; "
            + (need - approved.size())
            + " missing of: "
            + String.join(", ", others)
            + ")"
            + (reasons.isEmpty() ? "" : "; not counted: " + String.join("; ", reasons));
    return Refusal.notAuthorized("quorum", Printable.of(detail), approved.size(), need);
  }
}
