package io.countersign.device.internal.check;

import io.countersign.device.internal.refusal.Printable;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that enough of this device's approvers approved a request (I2). They must be distinct,
 * registered at this device, entitled to the key, unexpired and not revoked. Invalid approvals are
 * ignored, and are listed in the refusal if the quorum is missed.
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
   * Returns exactly as many valid approvals as the quorum needs, one per approver, for the log.
   *
   * @throws RefusalException {@code approvals} if too many were sent, {@code quorum} if too few are
   *     valid
   */
  public List<String> require(
      Ring.KeySet key, SignedRequest request, List<String> approvals, Instant now) {
    if (approvals.size() > approvalsMax) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "approvals",
          approvals.size() + " approvals came, at most " + approvalsMax);
    }
    Map<String, String> byAgent = new LinkedHashMap<>();
    List<String> reasons = new ArrayList<>();
    for (String text : approvals) {
      try {
        SignedApproval approval = SignedApproval.verified(text, request, ring, self, now);
        if (byAgent.putIfAbsent(approval.approval().agent(), text) != null) {
          reasons.add("approval:twice: " + approval.approval().agent() + " counts once");
        }
      } catch (EvidenceException e) {
        reasons.add(String.valueOf(e.getMessage()));
      }
    }
    int need = key.record().quorums().getOrDefault(self.name(), Integer.MAX_VALUE);
    if (byAgent.size() < need) {
      throw new RefusalException(missing(key, byAgent, reasons, need));
    }
    return byAgent.values().stream().limit(need).toList();
  }

  private Refusal missing(
      Ring.KeySet key, Map<String, String> byAgent, List<String> reasons, int need) {
    List<String> others =
        ring.agentsOf(self.name(), key.name()).stream()
            .filter(agent -> !ring.revokes(agent) && !byAgent.containsKey(agent.name()))
            .map(Ring.Agent::name)
            .toList();
    String detail =
        "people "
            + byAgent.size()
            + " of "
            + need
            + " at "
            + self.name()
            + " (approved: "
            + (byAgent.isEmpty() ? "nobody" : String.join(", ", byAgent.keySet()))
            + "; "
            + (need - byAgent.size())
            + " missing of: "
            + String.join(", ", others)
            + ")"
            + (reasons.isEmpty() ? "" : "; not counted: " + String.join("; ", reasons));
    return Refusal.notAuthorized("quorum", Printable.of(detail), byAgent.size(), need);
  }
}
