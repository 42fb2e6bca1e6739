package io.countersign.agent;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether a card hosted on an approvers' node approves a request. The node consults the
 * policy only after all of its own checks have passed, so a policy can narrow what is approved but
 * never widen it. {@link AgentPolicy} has the built-in policies. See
 * docs/develop/java-client.md#your-own-cards-and-approval-policies.
 */
@FunctionalInterface
public interface ApprovalPolicy {
  /**
   * Decides on a request. Runs on the agent's actor and must not block. It is called again whenever
   * a coordinator repeats a request that is not yet approved. An unchecked exception declines the
   * request temporarily.
   */
  Decision decide(VerifiedRequest request);

  /**
   * Tells whether {@link #decide} knows requests of the purposes {@code batch} and {@code grant}.
   * It is not asked about the documents that those cover, so by default it approves neither.
   */
  default boolean decidesBatchesAndGrants() {
    return false;
  }

  /** Returns the policy's name in status output: a valid party name other than {@code ask}. */
  default String label() {
    return "custom";
  }

  /**
   * A request whose signature, validity period, key, purpose and content the node has verified.
   *
   * @param ring the snapshot of the configuration against which it was verified
   * @param agent the approver who is asked
   * @param content the document; empty if the request carries only a digest
   * @param now the node's time of the check
   */
  record VerifiedRequest(
      Ring ring, Ring.Agent agent, SignedRequest signed, Optional<Octets> content, Instant now) {}

  /** A policy's answer. */
  sealed interface Decision {}

  /** Has the card sign an approval. */
  record Approve() implements Decision {}

  /**
   * Declines with check code {@code agent:policy}. This withholds one approval; it is not a veto.
   *
   * @param reason logged and sent to the coordinator
   * @param permanent true if asking again about this request cannot help
   */
  record Refuse(String reason, boolean permanent) implements Decision {}

  /** Leaves the request to a person: the node signs nothing. */
  record Defer() implements Decision {}
}
