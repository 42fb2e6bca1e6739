package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.Printable;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that the approvals of a request meet this device's {@link Quorum} (I2). Invalid approvals
 * are ignored, and are listed in the refusal if the quorum is missed.
 */
public final class QuorumCheck {
  /** The most characters of approvals that fit in a vote's log entry, beside two requests. */
  private static final int MAX_LOGGED = LogLimits.BODY_OCTETS - 3 * SignedRequest.MAX_CHARS;

  private final Ring ring;
  private final Ring.Party self;
  private final int approvalsMax;
  private final Consumer<Acting> unrevoked;

  /** Creates a check that knows only the revocations in the configuration record. */
  public QuorumCheck(Ring ring, Ring.Party self, int approvalsMax) {
    this(ring, self, approvalsMax, acting -> {});
  }

  /** Returns a check that also applies a test for signed revocations. */
  public QuorumCheck with(Consumer<Acting> test) {
    return new QuorumCheck(ring, self, approvalsMax, test);
  }

  private QuorumCheck(Ring ring, Ring.Party self, int approvalsMax, Consumer<Acting> unrevoked) {
    this.unrevoked = unrevoked;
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

  /** Does the same with the approvals of the batch or grant that covers some requests. */
  public List<String> requireOfMandate(
      SignedRequest mandate, List<SigningRequest> uses, List<String> approvals, Instant now) {
    return require(
        Quorum.ofUse(ring, mandate.request(), uses, self.name()), mandate, approvals, now);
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
    List<SignedApproval> counting =
        quorum.counting(approvals, request, now, unrevoked, reasons::add);
    if (counting.size() < quorum.need()) {
      throw new RefusalException(missing(quorum, counting, reasons));
    }
    List<String> needed =
        counting.stream().limit(quorum.need()).map(one -> one.jws().text()).toList();
    int longer =
        JobRequests.isSignedByJob(request.jws())
            ? JobRequests.MAX_CHARS - SignedRequest.MAX_CHARS
            : 0;
    if (needed.stream().mapToInt(String::length).sum()
        > MAX_LOGGED
            - 2 * longer
            - (quorum.uses().size() > 1 ? Slice.MAX_LOGGED + 4 * Slice.MAX_ENTRIES : 0)) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED,
          "approvals",
          "the approvals are too long for one log entry: more approvers must approve in person");
    }
    return needed;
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
