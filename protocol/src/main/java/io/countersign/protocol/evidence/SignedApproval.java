package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An approval with its JWS. An instance from {@link #verified} was signed for exactly that request
 * by a registered, unexpired, unrevoked agent of that device who may approve for that key (I2). An
 * expired card is accepted only for a {@link Renewal}.
 */
public record SignedApproval(Jws jws, Approval approval) {
  /** Maximum length of an approval that its approver gave in person. */
  public static final int MAX_CHARS = 4 * 1024;

  /** A cache of recently parsed approvals, not verified. */
  private static final Memo<String, SignedApproval> READ = new Memo<>(509, SignedApproval::read);

  /** A cache of the fields of version 2, by payload. */
  private static final Memo<Octets, Optional<ApprovalV2>> EXTENSIONS =
      new Memo<>(509, payload -> ApprovalV2.of(payload.toByteArray()));

  /** A cache of signature checks. The signer's right to approve is still checked on every call. */
  private static final Memo<Claim, Jws> VERIFIED = new Memo<>(509, Claim::verify);

  /** An approval and the card that supposedly signed it: the cache key. */
  private record Claim(Jws jws, Ring.Agent signer) {
    Jws verify() {
      jws.verify("RS256", signer.serial(), signer::verify, "approval:signature");
      return jws;
    }

    /** Hashing every field would cost a good part of a signature check. */
    @Override
    public int hashCode() {
      return jws.text().hashCode();
    }
  }

  /** Signs with a card's RSA user key. */
  public static SignedApproval sign(Approval approval, String agentSerial, Jws.Signer card) {
    return new SignedApproval(
        Jws.sign("RS256", Approval.TYPE, agentSerial, Json.write(approval), card), approval);
  }

  /**
   * Returns the agent of a previously verified approval.
   *
   * @throws EvidenceException {@code jws} or {@code approval} if it is malformed
   */
  public static String agentOf(String text) {
    return again(text).approval().agent();
  }

  /** Returns the {@link #until} of a previously verified approval. */
  public static long expiryOf(String text) {
    return again(text).until();
  }

  /**
   * Parses a previously verified approval without verifying it again.
   *
   * @throws EvidenceException {@code jws} or {@code approval} if it is malformed
   */
  public static SignedApproval again(String text) {
    return READ.of(text);
  }

  private static SignedApproval read(String text) {
    Jws jws = Jws.parse(text, Approval.TYPE, Via.MAX_CARRIER_CHARS);
    byte[] payload = jws.payload().toByteArray();
    Optional<ApprovalV2> extension = EXTENSIONS.of(jws.payload());
    extension.map(ApprovalV2::via).orElse(Via.NONE).requireLength(jws, MAX_CHARS);
    return new SignedApproval(
        jws,
        extension
            .map(ApprovalV2::approval)
            .orElseGet(() -> Json.read("approval", payload, Approval.class)));
  }

  /**
   * Signs an approval of version 2, for a ring whose records are of version 3.
   *
   * @param after the {@link #link} of the previous approval in the device's chain, or empty
   */
  public static SignedApproval sign(
      Approval approval, AgentKind kind, String after, String agentSerial, Jws.Signer card) {
    return sign(approval, kind, after, Via.NONE, agentSerial, card);
  }

  /**
   * Signs an approval that others gave in the approver's name.
   *
   * @param agentSerial serial of the signing card: for a plain delegation, the delegate's
   */
  public static SignedApproval sign(
      Approval approval,
      AgentKind kind,
      String after,
      Via via,
      String agentSerial,
      Jws.Signer card) {
    return ApprovalV2.of(approval, kind, after, via).sign(agentSerial, card);
  }

  /** Returns the value by which the next approval of a chain covers this one and its signature. */
  public String link() {
    return jws.textSha256().hex();
  }

  /** Returns the {@link #link} of the approval that this one follows, or empty. */
  public String after() {
    return extension().map(ApprovalV2::after).orElse("");
  }

  /** Returns the proof that others gave this approval, or {@link Via#NONE}. */
  public Via via() {
    return extension().map(ApprovalV2::via).orElse(Via.NONE);
  }

  /** Returns the delegates or the role's holder who gave this approval, if the approver did not. */
  public Optional<Acting> acting() {
    return via().acting(approval.agent());
  }

  /** Returns the approver and all who acted for them. No name counts twice at a device. */
  public Set<String> names() {
    Set<String> names = new HashSet<>(Set.of(approval.agent()));
    acting().ifPresent(acting -> names.addAll(acting.names()));
    return names;
  }

  /** Returns the comment of the person whose card signed this approval, or empty. */
  public String comment() {
    return extension().map(ApprovalV2::comment).orElse("");
  }

  /** Returns the comments by author: the approver, or the people who acted for them. */
  public Map<String, String> comments() {
    Map<String, String> comments = new LinkedHashMap<>();
    if (!comment().isEmpty()) {
      comments.put(
          acting().flatMap(others -> others.names().stream().findFirst()).orElse(approval.agent()),
          comment());
    }
    via().statements().stream()
        .map(Statement::read)
        .filter(said -> !said.comment().isEmpty())
        .forEach(said -> comments.put(said.agent(), said.comment()));
    return comments;
  }

  /**
   * Returns what the approver states to have seen, or the least that any of those who acted for
   * them saw. It is empty if one of them made no statement, as in rings before record version 6.
   */
  public Optional<Seen> seen() {
    List<String> labels =
        via().statements().isEmpty()
            ? List.of(extension().map(ApprovalV2::seen).orElse(""))
            : via().statements().stream().map(text -> Statement.read(text).seen()).toList();
    return labels.contains("")
        ? Optional.empty()
        : labels.stream().map(Seen::of).reduce(Seen::weaker);
  }

  /** Returns when the approval or its delegation ends, in epoch seconds. */
  public long until() {
    return Math.min(approval.expires(), acting().map(Acting::until).orElse(Long.MAX_VALUE));
  }

  private Optional<ApprovalV2> extension() {
    return EXTENSIONS.of(jws.payload());
  }

  /**
   * Parses an approval and verifies it for one request and device.
   *
   * @throws EvidenceException {@code jws} or {@code approval} if it is malformed; {@code
   *     approval:device} or {@code approval:request} if it is for another; {@code approval:agent}
   *     if the signer is not registered at the device; {@code approval:signature}; those of {@link
   *     Quorum#requireEntitled}; {@code approval:version}, {@code approval:kind}, {@code
   *     approval:revoked}, {@code approval:expired}; {@code delegation} and its subcodes
   */
  public static SignedApproval verified(
      String text, SignedRequest request, Ring ring, Ring.Party device, Instant now) {
    JobRequests.requireApprovable(request);
    SignedApproval read = READ.of(text);
    Jws jws = read.jws();
    Approval approval = read.approval();
    if (!approval.device().equals(device.name())
        || !approval.deviceSerial().equals(device.serial())) {
      throw new EvidenceException(
          "approval:device",
          "is for device '" + approval.device() + "', not for '" + device.name() + "'");
    }
    SigningRequest asked = request.request();
    if (!approval.request().equals(request.id().hex())
        || !approval.digest().equals(asked.digest())
        || !approval.key().equals(asked.key())
        || !approval.purpose().equals(asked.purpose())) {
      throw new EvidenceException(
          "approval:request",
          "of "
              + approval.agent()
              + " is for request "
              + approval.request()
              + ", not for "
              + request.id().hex());
    }
    Ring.Agent agent =
        ring.agent(approval.agent(), device.name())
            .orElseThrow(() ->
                new EvidenceException(
                    "approval:agent",
                    "'" + approval.agent() + "' is not a registered agent of " + device.name()));
    // Verify before the remaining checks: until here, anyone could have written it.
    Via via = read.via();
    Ring.Agent signer = via.signer(agent, ring);
    VERIFIED.of(new Claim(jws, signer));
    CardSignature.require(jws, ring, signer.name());
    Quorum quorum = Quorum.of(ring, asked, device.name());
    quorum.requireEntitled(agent);
    if (read.extension().isPresent() && !Feature.POLICY.in(ring.formatVersion())) {
      throw new EvidenceException(
          "approval:version",
          "of " + agent.name() + " is of version 2, which needs a ring record of version 3");
    }
    if (!Feature.SEEN_STATEMENTS.in(ring.formatVersion()) && read.seen().isPresent()) {
      throw new EvidenceException(
          "approval:version",
          "of " + agent.name() + " states what was seen, which needs a ring record of version 6");
    }
    String kind = ring.policy().kind(agent.name()).label();
    if (read.extension().filter(stated -> !stated.kind().equals(kind)).isPresent()) {
      throw new EvidenceException(
          "approval:kind", agent.name() + " is a " + kind + ", and the approval says otherwise");
    }
    long seconds = now.getEpochSecond();
    if (ring.revokes(agent)) {
      throw new EvidenceException(
          "approval:revoked", agent.name() + " or the node of their card is revoked");
    }
    if (seconds > Renewal.cardEnd(agent, asked)) {
      throw new EvidenceException(
          "approval:expired", "the card of " + agent.name() + " has expired");
    }
    if (seconds > approval.expires()
        || seconds < approval.issued() - SignedRequest.CLOCK_SKEW_SECONDS) {
      throw new EvidenceException(
          "approval:expired",
          "of "
              + agent.name()
              + " is valid from "
              + Instant.ofEpochSecond(approval.issued())
              + " to "
              + Instant.ofEpochSecond(approval.expires()));
    }
    via.verified(agent.name(), Statement.APPROVE, request, ring, now)
        .ifPresent(quorum::requireEntitled);
    return new SignedApproval(jws, approval);
  }
}
