package io.countersign.deploy.chaos;

import java.util.Random;

/** The approvers' behaviour towards one request. */
enum ApprovalScenario {
  /** One approver at each device approves at once, completing the machines' quorum. */
  AGREED,
  /**
   * Like {@link #AGREED}, but at one device the approval is withdrawn and another approver gives
   * theirs.
   */
  WITHDRAWN,
  /** Both approvers of one device refuse, so the other devices have to sign. */
  REFUSED_ONCE,
  /** All approvers refuse, so the request must never be signed. */
  REFUSED;

  static ApprovalScenario draw(Random random) {
    int hundredth = random.nextInt(100);
    return hundredth < 85
        ? AGREED
        : hundredth < 91 ? WITHDRAWN : hundredth < 96 ? REFUSED_ONCE : REFUSED;
  }
}
