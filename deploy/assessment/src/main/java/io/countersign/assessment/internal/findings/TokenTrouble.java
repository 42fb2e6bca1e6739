package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes a problem of a node's PKCS#11 token and its cure, for {@code status} and {@code
 * doctor}.
 */
public record TokenTrouble(Ring ring, String node, TokenProblem problem) {
  private static final String IF_LOST = "the token's key is lost";
  private static final Step KEEP_RUNNING =
      Step.byHand(
              "devices whose token fails may hold the last open shares: keep them running, with their heartbeat sources, until a step stops them")
          .in(Stage.KEEP);

  /**
   * Returns the finding.
   *
   * @param detail follows the problem in the text
   * @param afterLoss the steps that bring the node back without its token's key
   */
  public Finding finding(String subject, String detail, List<Step> afterLoss) {
    List<Step> cure = new ArrayList<>();
    // A token that was wiped and kept its label also refuses the PIN.
    boolean mayBeLost = problem != TokenProblem.SLOW;
    if (mayBeLost && !ring.keysOf(node).isEmpty()) {
      cure.add(KEEP_RUNNING);
    }
    repair().forEach(step -> cure.add(step.in(Stage.REPAIR)));
    if (mayBeLost) {
      afterLoss.forEach(step -> cure.add(step.given(IF_LOST)));
    }
    return new Finding(
        cause(),
        subject,
        problem == TokenProblem.SLOW ? Finding.State.ADVICE : Finding.State.NEEDS_STEP,
        "its token " + phrase() + detail,
        cure);
  }

  private FindingCause cause() {
    return switch (problem) {
      case ABSENT -> FindingCause.TOKEN_ABSENT;
      case NO_ANSWER -> FindingCause.TOKEN_NO_ANSWER;
      case LOCKED -> FindingCause.TOKEN_LOCKED;
      case WRONG_PIN -> FindingCause.TOKEN_WRONG_PIN;
      case REPLACED -> FindingCause.TOKEN_REPLACED;
      case FAILED -> FindingCause.TOKEN_FAILED;
      case SLOW -> FindingCause.TOKEN_SLOW;
    };
  }

  private String phrase() {
    return switch (problem) {
      case ABSENT -> "is absent";
      case NO_ANSWER -> "does not answer";
      case LOCKED -> "is locked";
      case WRONG_PIN -> "refuses the stored PIN";
      case REPLACED -> "no longer has the node's key";
      case FAILED -> "fails";
      case SLOW -> "is slow";
    };
  }

  private List<Step> repair() {
    return switch (problem) {
      case ABSENT -> repairByHand("connect the token, or start its server");
      case NO_ANSWER ->
          repairByHand("restart the token or its server, and check the network to it");
      case LOCKED -> repairByHand("unlock the PIN with the vendor's tool, or end a TPM's lockout");
      case REPLACED ->
          repairByHand("put back the original token, or restore its key with the vendor's tool");
      case FAILED ->
          repairByHand(
              "correct the error of the token's library, which 'countersign doctor' shows");
      case SLOW ->
          List.of(
              Cures.at(ring, node, Step.byHand("check the token's load, and the network to it")));
      case WRONG_PIN ->
          repairByHand(
              "save the right PIN in token-ID.pin beside node.conf, for the node's user alone");
    };
  }

  private List<Step> repairByHand(String action) {
    return List.of(Cures.at(ring, node, Step.byHand(action + "; the node notices by itself")));
  }
}
