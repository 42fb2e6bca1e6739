package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.key.SigningModes;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceReport.Approver;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an evidence file offline. The checks run in this order and stop at the first failure:
 *
 * <ol>
 *   <li>Configuration record 0 matches the pin, and each later record follows from it (I3).
 *   <li>A requester of that ring signed the request.
 *   <li>The signature, if given, is a standard RSA signature of the document, and the document is
 *       the one requested.
 *   <li>The coordinator logged the handout (I7) under exactly the last of these records. The
 *       remaining checks apply as of that time.
 *   <li>The request was valid, neither requester nor devices were revoked, and the key allows the
 *       purpose, algorithm and mode.
 *   <li>Each signing device had approvals from a quorum of its agents (I2): of the request, or of a
 *       batch or grant that the request fits.
 *   <li>Each device voted for the session header, which is derived again here.
 *   <li>The devices signed their partial signatures, which combine to exactly this signature. For
 *       an entry of a slice, they signed receipts that fit it.
 * </ol>
 *
 * <p>Has no side effects. A failure throws {@link EvidenceException} or {@link
 * io.countersign.protocol.thresholdrsa.CheckFailed} with the name of the check.
 */
public final class EvidenceCheck {
  private final EvidenceFile file;
  private final Ring ring;
  private final SignedRequest request;
  private final Ring.KeySet key;

  /** The content of the batch or grant, if it is given apart from the file. */
  private Optional<Octets> list = Optional.empty();

  /** True if the check ends before the devices' values, which the file lacks. */
  private boolean approvalOnly;

  private EvidenceCheck(EvidenceFile file, Ring ring) {
    this.file = file;
    this.ring = ring;
    this.request = SignedRequest.verified(present(file.signedRequest(), "the request"), ring);
    String name = request.request().key();
    this.key =
        ring.key(name)
            .orElseThrow(() -> new EvidenceException("request:key", "no key named " + name));
  }

  /**
   * Returns the unverified fingerprint of the file's ring: the SHA-256 of the payload of record 0.
   * Compare it with a trusted value.
   *
   * @throws EvidenceException {@code evidence:missing}, {@code jws}
   */
  public static Octets claimedRing(EvidenceFile file) {
    return TrustAnchor.claimed(file.records());
  }

  /**
   * Verifies a signature and its evidence.
   *
   * @param pin the ring's trusted fingerprint: SHA-256 of the payload of record 0
   */
  public static Findings verify(EvidenceFile file, Octets pin, Subject document, Octets signature) {
    return report(file, pin, document, Optional.of(signature)).findings();
  }

  /**
   * Like {@link #verify}, or without a signature like {@link #combine}, and also tells which
   * approvers were people.
   */
  public static EvidenceReport report(
      EvidenceFile file, Octets pin, Subject document, Optional<Octets> signature) {
    return ofSignature(file, ring(file.records(), pin)).run(document, signature);
  }

  /**
   * Like {@link #report(EvidenceFile, Octets, Subject, Optional)}, but ignores the file's records.
   *
   * @param ring the trusted configuration at the time of signing
   */
  public static EvidenceReport reportUnder(
      EvidenceFile file, Ring ring, Subject document, Optional<Octets> signature) {
    return ofSignature(file, ring).run(document, signature);
  }

  /**
   * Like {@link #reportUnder(EvidenceFile, Ring, Subject, Optional)}, with the content of the batch
   * or grant given apart, so that many entries can share one copy.
   *
   * @param list replaces the content in the file, and is checked in the same way
   */
  public static EvidenceReport reportUnder(
      EvidenceFile file, Octets list, Ring ring, Subject document, Optional<Octets> signature) {
    EvidenceCheck check = ofSignature(file, ring);
    check.list = Optional.of(list);
    return check.run(document, signature);
  }

  /**
   * Checks an evidence file by itself. The result holds for the digest in its request, and says
   * nothing about any particular file. This alone also takes the evidence of an unwrap request or
   * of one with a seal, whose values are encrypted: it shows who gave them, and not that they are
   * right.
   */
  public static EvidenceReport report(EvidenceFile file, Octets pin) {
    EvidenceCheck check = new EvidenceCheck(file, ring(file.records(), pin));
    SigningRequest asked = check.asked();
    return check.run(new Subject(asked.size(), algorithm -> asked.dochash()), Optional.empty());
  }

  /**
   * Checks evidence {@linkplain EvidenceFile#withoutValues without values}. It proves the request
   * and its approvals. That the devices signed is only the coordinator's word, and the findings
   * have no signature.
   *
   * @param list the content of the batch or grant
   * @param ring the trusted configuration at the time of signing
   */
  public static EvidenceReport approvalUnder(EvidenceFile file, Octets list, Ring ring) {
    EvidenceCheck check = new EvidenceCheck(file, ring);
    check.list = Optional.of(list);
    check.approvalOnly = true;
    SigningRequest asked = check.asked();
    return check.run(new Subject(asked.size(), _ -> asked.dochash()), Optional.empty());
  }

  /**
   * Combines the signature from the file's partial signatures, with the same checks as {@link
   * #verify}.
   */
  public static Findings combine(EvidenceFile file, Octets pin, Subject document) {
    return combine(file, ring(file.records(), pin), document);
  }

  /**
   * @param ring the configuration at the time of signing
   */
  static Findings combine(EvidenceFile file, Ring ring, Subject document) {
    return ofSignature(file, ring).run(document, Optional.empty()).findings();
  }

  private static EvidenceCheck ofSignature(EvidenceFile file, Ring ring) {
    EvidenceCheck check = new EvidenceCheck(file, ring);
    if (check.isSealed()) {
      throw Findings.unsigned(check.request.request());
    }
    return check;
  }

  /** Returns true if the devices encrypted their values to the requester. */
  private boolean isSealed() {
    return key.record().unwraps() || request.request().hasSeal();
  }

  private Optional<Use> use() {
    return file.use().map(one -> new Use(one.parent(), list.orElse(one.content()), one.slot()));
  }

  /** Returns the request that was signed. */
  private SigningRequest asked() {
    return signedEntry(request.request(), file.entrySignature().flatMap(_ -> use()));
  }

  /**
   * Returns the unverified request that evidence is for: its own, or the entry of its slice.
   *
   * @param list the content of the batch
   */
  public static SigningRequest claimedRequest(EvidenceFile file, Octets list) {
    return signedEntry(
        SignedRequest.again(file.signedRequest()),
        file.entrySignature()
            .flatMap(_ -> file.use())
            .map(one -> new Use(one.parent(), list, one.slot())));
  }

  private static SigningRequest signedEntry(SigningRequest request, Optional<Use> inSlice) {
    if (Slice.isOrder(request) != inSlice.isPresent()) {
      throw new EvidenceException(EvidenceFile.FORM, "its version does not fit its request");
    }
    if (inSlice.isEmpty()) {
      return request;
    }
    Mandate batch =
        Mandate.of(JobFacts.unverified(inSlice.get().parent()), inSlice.get().content());
    batch.requireFits(request, inSlice.get().slot());
    return Slice.entry(batch, request, inSlice.get().slot());
  }

  private EvidenceReport run(Subject document, Optional<Octets> signature) {
    SigningRequest asked = asked();
    Optional<Octets> ofEntry = file.entrySignature();
    // The signature of an entry is verified below, and once is enough.
    signature
        .filter(s -> !ofEntry.equals(Optional.of(s)) || !document.isWholeDocumentOf(asked))
        .ifPresent(s -> document.requireSigned(ring, key, asked.algorithm(), s));
    document.requireOf(asked);
    Handout handout = Handout.verified(present(file.log(), "the coordinator's log record"), ring);
    requireRecordOf(handout);
    requireAllowed(asked);
    if (file.signers().isEmpty()) {
      throw EvidenceFile.missing("the list of partial signatures");
    }
    Instant then = handout.judged(asked);
    request.requireValidAt(then);
    request.requireRequesterIn(ring);
    Optional<Use> use = use();
    Optional<Mandate> mandate = use.map(one -> one.check(request, ring, then));
    OptionalInt grantSlot =
        mandate
            .map(one -> Use.grantSlot(one.parent().request(), use.orElseThrow().slot()))
            .orElse(OptionalInt.empty());
    Optional<SliceCheck> slice =
        ofEntry.filter(_ -> !approvalOnly).map(_ -> SliceCheck.of(ring, key, request, file));
    AttemptCheck attempt =
        slice
            .map(SliceCheck::attempt)
            .orElseGet(() -> new AttemptCheck(ring, key, request, file, grantSlot));
    LimitRule.requireFormat(ring, key, asked, null);
    Map<String, List<Approver>> approvers =
        slice.isPresent()
            ? slice
                .get()
                .approvers(() ->
                    approvers(
                        attempt.devices(),
                        Slice.of(mandate.orElseThrow(), request.request()).entries(),
                        mandate,
                        then))
            : approvers(attempt.devices(), List.of(asked), mandate, then);
    handout.requireOf(
        request, file.attempt(), attempt.devices().stream().map(Ring.Party::name).toList());
    if (approvalOnly) {
      return found(asked, approvers, handout, mandate, null);
    }
    Signature made;
    if (slice.isPresent()) {
      made =
          slice.get().signature(use.orElseThrow().slot(), asked, document, ofEntry.orElseThrow());
    } else {
      attempt.requireVotes(NonceCommitment.BYTES);
      made = isSealed() ? null : attempt.signature(document);
    }
    Octets result = made == null ? attempt.sealed(file.attempt()) : made.octets();
    if (signature.isPresent() && !signature.get().equals(result)) {
      throw new EvidenceException("signature:other", "the evidence is for a different signature");
    }
    // For a slice, the log has the hash of all signatures together.
    if (slice.isEmpty() && !result.sha256().hex().equals(handout.signature())) {
      throw new EvidenceException("log:released", "the coordinator logged another signature");
    }
    return found(asked, approvers, handout, mandate, made);
  }

  private EvidenceReport found(
      SigningRequest asked,
      Map<String, List<Approver>> approvers,
      Handout handout,
      Optional<Mandate> mandate,
      @Nullable Signature made) {
    List<Findings.Device> devices = new ArrayList<>();
    approvers.forEach((device, its) ->
        devices.add(new Findings.Device(device, its.stream().map(Approver::name).toList())));
    Findings findings =
        new Findings(
            ring.name(),
            ring.genesis(),
            ring.sequence(),
            Slice.isOrder(request.request()) ? Slice.id(asked) : request.id(),
            asked,
            mode(asked),
            devices,
            handout.coordinator(),
            handout.at(),
            made);
    return new EvidenceReport(
        findings,
        approvers,
        mandate.map(one -> cover(one, use().orElseThrow().slot())),
        JobFacts.facts(mandate.map(Mandate::parent).orElse(request)),
        Handout.refusals(file.log()));
  }

  private static EvidenceReport.Cover cover(Mandate mandate, int slot) {
    return new EvidenceReport.Cover(
        mandate.parent().request().purpose(),
        mandate.parent().id().hex(),
        slot + 1,
        mandate.terms().slots(),
        mandate.notBefore(),
        mandate.notAfter(),
        mandate.parent().request().note());
  }

  /** Returns the approvers of each device, in signing order. */
  private Map<String, List<Approver>> approvers(
      List<Ring.Party> signers,
      List<SigningRequest> asked,
      Optional<Mandate> mandate,
      Instant then) {
    ApprovalCheck approvals =
        new ApprovalCheck(ring, request, asked, mandate.map(Mandate::parent), then);
    Map<String, List<Approver>> devices = new LinkedHashMap<>();
    for (int i = 0; i < signers.size(); i++) {
      Ring.Party device = signers.get(i);
      if (device.revoked()) {
        throw new EvidenceException(
            "header:revoked", "the device " + device.name() + " was revoked when it signed");
      }
      devices.put(device.name(), approvals.approved(device, file.signers().get(i).approvals()));
    }
    return devices;
  }

  /**
   * Requires exactly the configuration under which the signature was handed out. A later one may
   * revoke a party that was trusted then, and an earlier one may trust a revoked party.
   */
  private void requireRecordOf(Handout handout) {
    if (ring.sequence() < handout.ringRecord()) {
      throw EvidenceFile.missing("record " + (ring.sequence() + 1) + " of the ring");
    }
    if (ring.sequence() > handout.ringRecord()) {
      throw new EvidenceException(
          "log:record",
          "it was signed under record %d of the ring, but the file has records up to %d"
              .formatted(handout.ringRecord(), ring.sequence()));
    }
  }

  private String mode(SigningRequest asked) {
    return SigningModes.ofAttempt(key, asked, file.signingMode()).label();
  }

  private void requireAllowed(SigningRequest asked) {
    if (key.deleted()) {
      throw new EvidenceException(
          "key:deleted", key.name() + " was deleted when its signature was released");
    }
    if (!SigningRule.hasPurpose(key.record(), asked.purpose())
        && !MemberCertificate.isRequested(ring, asked)) {
      throw new EvidenceException(
          "request:purpose", key.name() + " is for " + key.record().purposes());
    }
    String mode = mode(asked);
    if (!asked.mode().equals(mode) && !asked.mode().equals(SigningRequest.MODE_ANY)) {
      throw new EvidenceException(
          "header:mode",
          "mode " + asked.mode() + " was requested, but it was signed in mode " + mode);
    }
    if (!key.record().algorithms().getOrDefault(mode, List.of()).contains(asked.alg())) {
      throw new EvidenceException(
          "header:alg", key.name() + " does not allow " + asked.alg() + " in mode " + mode);
    }
  }

  private static Ring ring(List<String> records, Octets pin) {
    return TrustAnchor.of(pin).verify(records);
  }

  private static String present(String text, String what) {
    if (text.isEmpty()) {
      throw EvidenceFile.missing(what);
    }
    return text;
  }
}
