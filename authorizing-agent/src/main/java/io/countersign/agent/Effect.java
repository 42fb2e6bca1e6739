package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An action that {@link AgentCore} asks its actor to execute, in order. An action that depends on
 * an {@link Append} is issued only after {@link Input.Synced}.
 */
sealed interface Effect {

  /**
   * Has the card sign, off the actor's thread.
   *
   * @param after the link that an approval of version 2 follows; absent for version 1
   * @param comment signed with it, unless empty
   * @param seen absent in a ring whose approvals do not state it
   */
  record SignWithCard(
      Octets request,
      Approval approval,
      Optional<String> after,
      String comment,
      Optional<Seen> seen)
      implements Effect {}

  /**
   * Appends an approval to the audit log (I7), and reports {@link Input.Synced} when it is durable.
   */
  record Append(Octets request, LogEntry entry) implements Effect {}

  /** Sends a reply to a coordinator. */
  record Send(String to, AgentProtocol message) implements Effect {}

  /** Logs a refusal, subject to the rate limit (I8). */
  record Note(@Nullable Octets request, String check, String detail) implements Effect {}
}
