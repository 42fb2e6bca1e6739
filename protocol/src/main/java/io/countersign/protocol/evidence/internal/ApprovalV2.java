package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.delegation.Via;
import java.util.Optional;

/**
 * The payload of a version 2 approval: the fields of an {@link Approval}, and three more.
 *
 * @param kind {@code person} or {@code machine}
 * @param after SHA-256, in hex, of the compact JWS of the previous approval in the device's chain;
 *     empty for the first, and for a key without chains
 * @param via the proof that others decided in the approver's name, or {@link Via#NONE}
 */
@ReadsUpTo(ApprovalV2.VERSION)
public record ApprovalV2(
    int v,
    String request,
    String device,
    String deviceSerial,
    String digest,
    String key,
    String purpose,
    String agent,
    long issued,
    long expires,
    String kind,
    String after,
    Via via) {

  static final int VERSION = 2;

  public ApprovalV2 {
    if (!after.isEmpty() && !Hex.spells(after, 32)) {
      throw new EvidenceException("approval", "after must be 32 bytes in lower-case hex, or empty");
    }
  }

  /** Extends an approval. */
  public static ApprovalV2 of(Approval base, AgentKind kind, String after, Via via) {
    return new ApprovalV2(
        VERSION,
        base.request(),
        base.device(),
        base.deviceSerial(),
        base.digest(),
        base.key(),
        base.purpose(),
        base.agent(),
        base.issued(),
        base.expires(),
        kind.label(),
        after,
        via);
  }

  /** Parses an approval's payload, or returns empty if it is of version 1. */
  public static Optional<ApprovalV2> of(byte[] payload) {
    return Json.version("approval", payload, VERSION) == VERSION
        ? Optional.of(Json.read("approval", payload, ApprovalV2.class))
        : Optional.empty();
  }

  /** Returns the fields that all versions have. */
  public Approval approval() {
    return new Approval(
        Approval.VERSION,
        request,
        device,
        deviceSerial,
        digest,
        key,
        purpose,
        agent,
        issued,
        expires);
  }
}
