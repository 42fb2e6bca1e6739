package io.countersign.agent;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import java.time.Instant;
import java.util.List;

/** An event that {@link AgentCore} reacts to. */
sealed interface Input {

  /** A coordinator requests an approval that follows those in {@code chain}, if any. */
  record Asked(String from, AgentProtocol.AskApproval ask, List<String> chain, Instant now)
      implements Input {}

  /**
   * The card has signed.
   *
   * @param jws the card's JWS over exactly this approval
   */
  record CardSigned(Octets request, Approval approval, String jws, Instant now) implements Input {}

  /** The approval's log entry is durable. */
  record Synced(Octets request, Instant now) implements Input {}

  /** The card could not sign. */
  record CardFailed(Octets request, String detail) implements Input {}
}
