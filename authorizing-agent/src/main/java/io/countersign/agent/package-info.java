/**
 * The approvers' node, which hosts approvers' cards and signs their approvals, and the same checks
 * for people who hold their own card.
 *
 * <ul>
 *   <li>Node: {@link io.countersign.agent.AgentNode} is the entry point, with one {@code
 *       AgentActor} for each hosted approver. {@code InboundGate} bounds its mailbox, and {@code
 *       HaltedAgentNode} takes over while the audit log cannot be written.
 *   <li>Decisions: {@code AgentCore} is the state machine, {@code RequestCheck} verifies a request,
 *       and an {@link io.countersign.agent.ApprovalPolicy} has the last word.
 *   <li>Cards: {@link io.countersign.agent.ApproverCard} is the interface and {@link
 *       io.countersign.agent.Card} the file-based implementation.
 *   <li>Manual approval: {@link io.countersign.agent.OwnHand}.
 * </ul>
 *
 * <p>The node accepts messages only from coordinators and trusts nothing that they claim: a card
 * signs only what the node has verified. Every approval is synced to the audit log before it is
 * sent (I7), and a repeated request gets the same bytes, even after a restart (I6).
 */
@NullMarked
package io.countersign.agent;

import org.jspecify.annotations.NullMarked;
