package io.countersign.protocol.evidence.internal.quorum;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.util.Optional;

/**
 * The payload of a version 2 approval: the fields of an {@link Approval}, and three more. Version 3
 * adds a comment, and version 4 states what the approver saw.
 *
 * @param kind {@code person} or {@code machine}
 * @param after SHA-256, in hex, of the compact JWS of the previous approval in the device's chain;
 *     empty for the first, and for a key without chains
 * @param via the proof that others decided in the approver's name, or {@link Via#NONE}
 * @param comment the words of the card's owner; empty in version 2
 * @param seen the label of a {@link Seen}; empty before version 4
 */
@ReadsUpTo(
    value = ApprovalV2.SEEN_VERSION,
    adds = {"comment", "seen"})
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
    Via via,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String seen) {

  static final int VERSION = 2;
  static final int COMMENTED_VERSION = 3;
  static final int SEEN_VERSION = 4;

  public ApprovalV2 {
    Remarks.requireStated("approval", comment, seen, v, SEEN_VERSION);
    if (!comment.isEmpty() && !via.statements().isEmpty()) {
      throw new EvidenceException(
          "approval", "a delegate's comment belongs in their own statement");
    }
    if (!seen.isEmpty() && !via.statements().isEmpty()) {
      throw new EvidenceException("approval", "only a delegate's own statement says what they saw");
    }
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
        via,
        "",
        "");
  }

  /** Returns this approval with a comment, in the earliest version that can hold it. */
  public ApprovalV2 withComment(String text) {
    return with(text, seen);
  }

  /** Returns a copy that states what its signer saw. Only a ring with that feature reads it. */
  public ApprovalV2 withSeen(Seen stated) {
    return with(comment, stated.label());
  }

  private ApprovalV2 with(String text, String label) {
    int unstated = text.isEmpty() ? VERSION : COMMENTED_VERSION;
    return new ApprovalV2(
        label.isEmpty() ? unstated : SEEN_VERSION,
        request,
        device,
        deviceSerial,
        digest,
        key,
        purpose,
        agent,
        issued,
        expires,
        kind,
        after,
        via,
        text,
        label);
  }

  /** Signs with the card that has this serial. */
  public SignedApproval sign(String serial, Jws.Signer card) {
    return new SignedApproval(
        Jws.sign("RS256", Approval.TYPE, serial, Json.write(this), card), approval());
  }

  /** Parses an approval's payload, or returns empty if it is of version 1. */
  public static Optional<ApprovalV2> of(byte[] payload) {
    return Json.version("approval", payload, SEEN_VERSION) >= VERSION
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
