package io.countersign.agent;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.Map;
import java.util.Set;

/** Builds the refusals that an approvers' node sends to a coordinator. */
final class Refusals {
  private static final Map<String, Code> CODES =
      Map.ofEntries(
          Map.entry("request:expired", Code.EXPIRED),
          Map.entry("request:not-yet", Code.EXPIRED),
          Map.entry("request:digest-only", Code.NOT_AUTHORIZED),
          Map.entry("content:kind", Code.NOT_AUTHORIZED),
          Map.entry(LimitRule.CHECK, Code.NOT_AUTHORIZED),
          Map.entry("approval:rule", Code.NOT_AUTHORIZED),
          Map.entry(HourlyCount.CHECK, Code.NOT_AUTHORIZED),
          Map.entry("card", Code.NOT_READY),
          Map.entry("agent:revoked", Code.NOT_AUTHORIZED),
          Map.entry("agent:expired", Code.NOT_AUTHORIZED),
          Map.entry(Comparison.CHECK, Code.NOT_AUTHORIZED));

  /**
   * Checks that can pass later: the validity period begins, or this node catches up with the
   * configuration record that adds the key or that precedes the one to be approved; a chain is
   * repaired, an hour passes, or the new card is installed.
   */
  private static final Set<String> TRANSIENT =
      Set.of(
          "request:not-yet",
          "request:key",
          "ring-record:sequence",
          "approval:chain",
          HourlyCount.CHECK,
          "card");

  private Refusals() {}

  /** Returns the refusal for an agent whose card this node does not have. */
  static Refusal cardMissing(AgentSetup setup, AskApproval ask) {
    boolean registered =
        setup.ring().agentsAt(setup.name()).stream().anyMatch(a -> a.name().equals(ask.agent()));
    return registered
        ? Refusal.of(
            Refusal.Code.NOT_READY,
            "card",
            "the card of " + ask.agent() + " is not in " + setup.name())
        : Refusal.of(
            Refusal.Code.BAD_REQUEST,
            "ask:agent",
            setup.name() + " hosts no agent with the requested name");
  }

  static Declined of(AskApproval ask, EvidenceException failed) {
    Code code = CODES.getOrDefault(failed.check(), Code.BAD_REQUEST);
    String detail = String.valueOf(failed.getMessage());
    return declined(
        ask, !TRANSIENT.contains(failed.check()), Refusal.of(code, failed.check(), detail));
  }

  /**
   * Returns the temporary refusal for a bug in a check or policy. It reveals only the type and
   * location of the exception, not its message.
   */
  static Declined unexpected(AskApproval ask, String agent, RuntimeException error) {
    StackTraceElement[] frames = error.getStackTrace();
    String detail =
        "the node of "
            + agent
            + " could not finish checking the request: "
            + error.getClass().getSimpleName()
            + (frames.length == 0 ? "" : " in " + frames[0])
            + "; its operator should report this line";
    return declined(ask, false, Refusal.of(Code.BAD_REQUEST, "message:unexpected", detail));
  }

  static Declined deferred(AskApproval ask) {
    return declined(
        ask, false, Refusal.of(Code.NOT_AUTHORIZED, Declined.DEFERRED, "left to a person"));
  }

  static Declined byPolicy(AskApproval ask, ApprovalPolicy.Refuse refuse) {
    String check = "agent:policy";
    Refusal refusal = Refusal.of(Code.NOT_AUTHORIZED, check, check + ": " + refuse.reason());
    return declined(ask, refuse.permanent(), refusal);
  }

  static Declined declined(AskApproval ask, boolean lasting, Refusal refusal) {
    return new Declined(ask.request(), ask.agent(), ask.device(), lasting, refusal);
  }
}
