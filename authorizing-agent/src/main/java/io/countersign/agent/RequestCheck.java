package io.countersign.agent;

import io.countersign.agent.internal.CardSigners;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies an approval request independently of the coordinator that sent it (I2). Immutable. */
final class RequestCheck {
  private static final String CHAIN = "approval:chain";

  private final Ring ring;
  private final Ring.Agent agent;
  private final Ring.Party device;

  /**
   * Creates the checks for one step of one agent. They all read the same snapshot of the ring.
   *
   * @throws IllegalArgumentException if the ring does not list the agent
   */
  RequestCheck(Ring current, String agent) {
    this(current, agent, current.agent(agent).map(Ring.Agent::device).orElse(""));
  }

  /**
   * Creates the checks for an agent's registration at one device. A person may have several.
   *
   * @throws IllegalArgumentException if the ring does not list the agent at that device
   */
  RequestCheck(Ring current, String agent, String device) {
    this.ring = current.snapshot();
    this.agent =
        ring.agent(agent, device)
            .orElseThrow(
                () -> new IllegalArgumentException(agent + " is no agent of ring " + ring.name()));
    this.device =
        ring.party(this.agent.device())
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "ring " + ring.name() + " lacks device " + this.agent.device()));
  }

  /**
   * Checks that the request is addressed to this agent, and that the agent may still approve.
   *
   * @throws EvidenceException {@code ask:agent}, {@code ask:device}, {@code agent:revoked}, {@code
   *     agent:expired}
   */
  void requireAddressed(AskApproval ask, Instant now) {
    check(
        ask.agent().equals(agent.name()),
        "ask:agent",
        "the request is not addressed to " + agent.name());
    check(
        ask.device().equals(device.name()),
        "ask:device",
        agent.name() + " is registered at " + device.name() + ", not at the device asked for");
    check(!ring.revokes(agent), "agent:revoked", agent.name() + " is revoked");
    check(!ring.revokes(device.name()), "ask:device", device.name() + " is revoked");
    check(
        now.getEpochSecond() <= agent.notAfter()
            || Renewal.admitsExpired(SignedRequest.again(ask.signedRequest())),
        "agent:expired",
        "the card of "
            + agent.name()
            + " expired at "
            + Instant.ofEpochSecond(agent.notAfter())
            + ": run 'countersign ring renew --all'");
  }

  /**
   * Verifies the request and its document.
   *
   * @throws EvidenceException {@code jws}, {@code request}, {@code request:requester}, {@code
   *     request:signature}, {@code request:id}, {@code request:revoked}, {@code request:not-yet},
   *     {@code request:expired}, {@code request:key}, {@code request:purpose}, {@code
   *     request:device}, {@code agent:key}, {@code header:alg}, {@code request:content}, {@code
   *     request:digest-only}, {@code request:digest}, {@code content:kind}, {@code content:admin},
   *     {@code content:limit}, {@code ring-record:sequence}, {@code ring-record:change}, or as
   *     {@link Quorum#requireEntitled}
   */
  ApprovalPolicy.VerifiedRequest verify(AskApproval ask, Instant now) {
    SignedRequest signed = SignedRequest.verified(ask.signedRequest(), ring);
    // The id is the hash of what the requester signed, so one id never has two digests.
    check(
        signed.id().equals(ask.request()),
        "request:id",
        "asked under " + ask.request().hex() + ", the request signed is " + signed.id().hex());
    signed.requireRequesterIn(ring);
    signed.requireValidAt(now);
    SigningRequest request = signed.request();
    Ring.KeySet key = key(request);
    requireKeyAllows(request, key.record());
    // Before the quorum, which does not say why each rule fails.
    new RuleCharges(ring, agent.name(), rules()).of(request, Optional.ofNullable(ask.content()));
    quorum(request).requireEntitled(agent);
    requireDocument(signed, key, ask.content());
    requireLimits(signed, key, ask.content(), now);
    ProposedRecord.check(request, ask.content(), ring, now, /* asIssued= */ true);
    return new ApprovalPolicy.VerifiedRequest(
        ring, agent, signed, Optional.ofNullable(ask.content()), now);
  }

  /**
   * Returns the approval that the card is to sign for a verified request.
   *
   * @throws EvidenceException {@code request:expired} if it would be valid for under a second
   */
  Approval approvalOf(ApprovalPolicy.VerifiedRequest verified) {
    return approvalOf(verified, Duration.ofSeconds(SigningRequest.LAST_SECOND));
  }

  /** Returns an approval that expires after {@code validFor} at the latest. */
  Approval approvalOf(ApprovalPolicy.VerifiedRequest verified, Duration validFor) {
    SignedRequest signed = verified.signed();
    SigningRequest request = signed.request();
    long issued = verified.now().getEpochSecond();
    long expires = Math.min(request.notAfter(), Renewal.cardEnd(agent, request));
    expires = issued + Math.min(expires - issued, validFor.toSeconds());
    check(expires > issued, "request:expired", "valid for less than a second more");
    return new Approval(
        Approval.VERSION,
        signed.id().hex(),
        device.name(),
        device.serial(),
        request.digest(),
        request.key(),
        request.purpose(),
        agent.name(),
        issued,
        expires);
  }

  /**
   * Verifies the device's chain of approvals and returns the link that the next one must name. It
   * is empty for the first approval, and for a key whose approvals are not chained.
   *
   * @param chain the approvals so far, first to last, from an untrusted source
   * @throws EvidenceException {@code approval:chain}
   */
  String after(ApprovalPolicy.VerifiedRequest verified, List<String> chain) {
    if (!quorum(verified.signed().request()).chained()) {
      return "";
    }
    Set<String> agents = new HashSet<>(Set.of(agent.name()));
    String link = "";
    for (String text : chain) {
      SignedApproval previous = previous(verified, text);
      String by = previous.approval().agent();
      check(agents.add(by), CHAIN, by + " would be in the chain twice");
      check(
          previous.after().equals(link),
          CHAIN,
          "the approval of " + by + " does not follow the one before it");
      link = previous.link();
    }
    return link;
  }

  /** Returns true if one of these untrusted texts is this agent's valid approval at this device. */
  boolean hasApproved(ApprovalPolicy.VerifiedRequest verified, List<String> approvals) {
    return approvals.stream()
        .flatMap(text -> valid(verified, text).stream())
        .anyMatch(one -> one.approval().agent().equals(agent.name()));
  }

  /** Returns one of these people who already stands behind a valid approval at this device. */
  Optional<String> counted(
      ApprovalPolicy.VerifiedRequest verified, List<String> approvals, Set<String> people) {
    return approvals.stream()
        .flatMap(text -> valid(verified, text).stream())
        .flatMap(approval -> approval.names().stream())
        .filter(people::contains)
        .findFirst();
  }

  /** Requires that the people who act for this agent count for a verified request. */
  void requireEntitled(ApprovalPolicy.VerifiedRequest verified, Acting acting) {
    quorum(verified.signed().request()).requireEntitled(acting);
  }

  private Optional<SignedApproval> valid(ApprovalPolicy.VerifiedRequest verified, String text) {
    try {
      return Optional.of(previous(verified, text));
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }

  private SignedApproval previous(ApprovalPolicy.VerifiedRequest verified, String text) {
    try {
      return SignedApproval.verified(text, verified.signed(), ring, device, verified.now());
    } catch (EvidenceException e) {
      throw new EvidenceException(CHAIN, "an earlier approval is not valid: " + e.getMessage());
    }
  }

  /** Signs an approval with the proof that others gave it, and a comment unless that is empty. */
  SignedApproval sign(
      Approval approval, String after, Via via, String comment, Seen seen, ApproverCard card) {
    if (!isVersion2()) {
      check(
          comment.isEmpty(),
          "approval:version",
          "a comment needs records of version 3: leave the comment out, or run 'countersign ring upgrade'");
      return SignedApproval.sign(approval, card.serial(), card::sign);
    }
    ApprovalV2 payload =
        ApprovalV2.of(approval, ring.policy().kind(agent.name()), after, via).withComment(comment);
    // A node that signs for delegates has seen nothing itself: their statements speak.
    return stated(seen)
        .filter(any -> via.statements().isEmpty())
        .map(payload::withSeen)
        .orElse(payload)
        .sign(card.serial(), CardSigners.of(card, ring));
  }

  /**
   * Returns how many documents a verified request puts under each of a machine's rules.
   *
   * @throws EvidenceException {@code approval:rule} if a batch or grant covers more than they allow
   */
  Map<MachineRule, Integer> charges(ApprovalPolicy.VerifiedRequest verified) {
    RuleCharges charges = new RuleCharges(ring, agent.name(), rules());
    SignedRequest signed = verified.signed();
    return Mandate.isMandate(signed.request())
        ? charges.of(Mandate.of(signed, verified.content().orElseThrow()))
        : charges.of(signed.request(), verified.content());
  }

  private void requireLimits(
      SignedRequest signed, Ring.KeySet key, @Nullable Octets content, Instant now) {
    LimitRule.require(ring, key, signed.request(), content, now);
    if (content != null && Mandate.isMandate(signed.request())) {
      Mandate mandate = Mandate.of(signed, content);
      new RuleCharges(ring, agent.name(), rules()).of(mandate);
      if (mandate.terms() instanceof Batch batch) {
        for (int slot = 0; slot < batch.slots(); slot++) {
          Octets entry = batch.entries().get(slot).enclosed().orElse(null);
          LimitRule.require(ring, key, mandate.entries().get(slot), entry, now);
        }
      }
    }
  }

  /** Returns the agent's rules, if it is a machine that has any. */
  List<MachineRule> rules() {
    return ring.policy().machine(agent.name()).map(AccessPolicy.Machine::rules).orElse(List.of());
  }

  /** Returns the statement, unless some of the ring's nodes might not read it. */
  Optional<Seen> stated(Seen seen) {
    return Feature.SEEN_STATEMENTS.in(ring.formatVersion()) ? Optional.of(seen) : Optional.empty();
  }

  /** Returns true if the ring's approvals are of version 2. */
  boolean isVersion2() {
    return Feature.POLICY.in(ring.formatVersion());
  }

  /**
   * Checks that the record still lists the card that a node has unlocked.
   *
   * @throws EvidenceException {@code card}
   */
  void requireCard(String serial) {
    check(agent.serial().equals(serial), "card", "the card of " + agent.name() + " was replaced");
  }

  /** Returns true if an earlier approval is for the agent's present device and fits this chain. */
  boolean stillFits(String approval, List<String> chain) {
    if (!isVersion2() || chain.contains(approval)) {
      return true;
    }
    SignedApproval earlier = SignedApproval.again(approval);
    String link = chain.isEmpty() ? "" : SignedApproval.again(chain.get(chain.size() - 1)).link();
    return earlier.after().equals(link)
        && earlier.approval().deviceSerial().equals(device.serial());
  }

  private Quorum quorum(SigningRequest request) {
    return Quorum.of(ring, request, device.name());
  }

  private Ring.KeySet key(SigningRequest request) {
    Ring.KeySet key =
        ring.key(request.key())
            .orElseThrow(() ->
                new EvidenceException(
                    "request:key", "ring " + ring.name() + " has no key " + request.key()));
    check(!key.deleted(), "request:key", "key " + key.name() + " was deleted");
    return key;
  }

  private void requireKeyAllows(SigningRequest request, KeyRecord key) {
    // The coordinator may already have the record that gives this agent the right.
    check(
        agent.keys().contains(key.name()) || ring.policy().custody().reshare(key.name()).isEmpty(),
        "request:key",
        agent.name() + " may not approve for key " + key.name() + " before its resharing ends");
    check(
        key.quorums().containsKey(device.name()),
        "request:device",
        device.name() + " holds no share of key " + key.name());
    check(
        agent.keys().contains(key.name()),
        "agent:key",
        agent.name() + " may not approve for key " + key.name());
    boolean allowed =
        key.algorithms().entrySet().stream()
            .filter(mode ->
                request.mode().equals(SigningRequest.MODE_ANY)
                    || request.mode().equals(mode.getKey()))
            .anyMatch(mode -> mode.getValue().contains(request.alg()));
    check(
        allowed,
        "header:alg",
        "key " + key.name() + " does not allow " + request.alg() + " in mode " + request.mode());
  }

  private void requireDocument(SignedRequest signed, Ring.KeySet key, @Nullable Octets content) {
    if (MemberCertificate.isRequested(signed.request())) {
      MemberCertificate.require(ring, signed, content);
      return;
    }
    Optional<SigningRule.Violation> violation = SigningRule.check(ring, key, signed, content);
    if (violation.isPresent()) {
      throw new EvidenceException(checkName(violation.get().reason()), violation.get().detail());
    }
    if (SigningRule.isRingRecord(signed.request()) && content != null) {
      // Only the next configuration record in sequence may be approved (I3).
      AdminDocument.read(signed.request(), content.toByteArray(), ring);
    }
  }

  private static String checkName(SigningRule.Reason reason) {
    return switch (reason) {
      case PURPOSE -> "request:purpose";
      case FORM -> "request:content";
      case DIGEST -> "request:digest-only";
      case KIND -> "content:kind";
    };
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
