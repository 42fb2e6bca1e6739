package io.countersign.coordinator.internal.event;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.SigningModes;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A signing request resolved against the ring: its document and the key, signing mode and public
 * sharing data that will sign it. Logically immutable. It caches the latest session header, against
 * which every device reply is checked, and the parsed document if that is a configuration record.
 */
public final class ResolvedRequest {
  private final SignedRequest request;
  private final Optional<Octets> content;
  private final Ring.KeySet key;
  private final SigningMode mode;
  private final PublicRecord record;
  private final Optional<Slice> slice;
  private final List<String> unwanted;
  private volatile @Nullable Known known;
  private volatile @Nullable AdminDocument admin;
  private volatile @Nullable ResolvedRequest revised;
  private volatile @Nullable Mandate mandate;
  private volatile @Nullable Configuration proposed;
  private volatile @Nullable List<OwnerConsent> consents;
  private volatile @Nullable Demand demand;
  private volatile boolean allowedByRevision;

  /** A cached comparison with the limits that it follows from. */
  private record Demand(AccessPolicy.Limits limits, Comparison comparison) {}

  /** A cached header with the arguments that it was derived from. */
  private record Known(
      int attempt, int row, List<Integer> signers, OptionalInt grantSlot, SessionHeader header) {}

  private ResolvedRequest(
      SignedRequest request,
      Optional<Octets> content,
      Ring.KeySet key,
      SigningMode mode,
      Optional<Slice> slice) {
    this.request = request;
    this.slice = slice;
    this.content = content;
    this.key = key;
    this.mode = mode;
    this.record =
        key.sharing(SigningModes.ofHeader(key, mode))
            .orElseThrow(() -> new EvidenceException("header:mode", "no share for that mode"));
    this.unwanted = unwanted(request.request(), content);
  }

  private static List<String> unwanted(SigningRequest request, Optional<Octets> content) {
    Seal seal = request.seal();
    if (seal != null) {
      return seal.without();
    }
    try {
      return UnwrapDocument.isRequested(request) && content.isPresent()
          ? UnwrapDocument.read(request, content.get()).without()
          : List.of();
    } catch (EvidenceException neverAdmitted) {
      return List.of();
    }
  }

  /** Returns the devices that the requester has excluded, in a seal or an open unwrap request. */
  public List<String> unwanted() {
    return unwanted;
  }

  /** Returns true if the devices encrypt their values to the requester, who combines them. */
  public boolean hasSealedResult() {
    return isUnwrap() || request().hasSeal();
  }

  /** Returns true if the request ends with sealed partial decryptions, and not with a signature. */
  public boolean isUnwrap() {
    return switch (RequestKind.of(request()).action()) {
      case DECRYPT -> true;
      case SIGN, AUTHORIZE_USES, OPEN_SHARE, REFUSE -> false;
    };
  }

  /**
   * Resolves the key and mode of a request. It also runs when the journal is replayed, under a
   * later ring record, so it does not apply the rule for content: see {@link #admitted}.
   *
   * @throws EvidenceException {@code request:key}, {@code header:alg} if the key cannot sign it
   */
  public static ResolvedRequest of(SignedRequest signed, Optional<Octets> content, Ring ring) {
    Ring.KeySet key = keyOf(signed.request(), content, ring);
    return new ResolvedRequest(
        signed, content, key, modeOf(signed.request(), key), Optional.empty());
  }

  /**
   * Like {@link #of}, but for a new request, which {@link SigningRule} must allow.
   *
   * @throws EvidenceException also {@code request:purpose}; {@code request:form} if content is
   *     missing, unexpected or too long, or a digest alone is not allowed; {@code request:digest}
   *     if it is another document; {@code request:kind} if the key must not sign such content
   */
  public static ResolvedRequest admitted(
      SignedRequest signed, Optional<Octets> content, Ring ring) {
    ResolvedRequest resolved = of(signed, content, ring);
    if (!signed.request().loseKeys().isEmpty()
        && !Feature.SURVIVAL_PROOFS.in(ring.formatVersion())) {
      throw new EvidenceException(
          "request",
          "the nodes of this ring may not read loseKeys: leave it out, or run 'countersign ring upgrade'");
    }
    if (MemberCertificate.isRequested(signed.request())) {
      MemberCertificate.require(ring, signed, content.orElse(null));
      return resolved;
    }
    if (Slice.isOrder(signed.request())) {
      return resolved; // Its batch checks it, entry by entry.
    }
    Optional<SigningRule.Violation> violation = resolved.violation(ring);
    if (violation.isPresent()) {
      String check =
          switch (violation.get().reason()) {
            case PURPOSE -> "request:purpose";
            case FORM, DIGEST -> "request:form";
            case KIND -> "request:kind";
          };
      throw new EvidenceException(check, violation.get().detail());
    }
    return resolved;
  }

  private Optional<SigningRule.Violation> violation(Ring ring) {
    return SigningRule.check(ring, key, request, content.orElse(null));
  }

  /**
   * Returns the request under the latest revision of its key, or this object if there is no newer
   * one.
   */
  public ResolvedRequest revised(Ring ring) {
    Ring.KeySet latest = ring.key(key.name()).orElse(key);
    if (latest.recordId().equals(key.recordId()) || !latest.modulus().equals(key.modulus())) {
      return this;
    }
    ResolvedRequest last = revised;
    if (last == null || !last.key.recordId().equals(latest.recordId())) {
      last = new ResolvedRequest(request, content, latest, mode, slice);
      revised = last;
    }
    return last;
  }

  /**
   * Returns the request under the epoch of its key that has a sharing, or this object if that is
   * its own. A journal is replayed under the latest record, whatever epoch its attempts used.
   */
  ResolvedRequest under(KeyId sharing, Ring ring) {
    if (record.keyId().equals(sharing)) {
      return this;
    }
    return KeyEpochs.withKeyId(ring, sharing)
        .map(epoch -> new ResolvedRequest(request, content, epoch, mode, slice))
        .orElse(this);
  }

  /**
   * Returns the request's key. A configuration record that was signed by a former admin key
   * resolves to that key, although its successor has the same name.
   */
  private static Ring.KeySet keyOf(SigningRequest request, Optional<Octets> content, Ring ring) {
    if (SigningRule.isRingRecord(request) && content.isPresent()) {
      String signer = AdminDocument.signer(content.get().toByteArray()).orElse("");
      for (Ring.KeySet former : ring.retiredKeys()) {
        if (former.name().equals(request.key()) && former.serial().equals(signer)) {
          return former;
        }
      }
    }
    return ring.key(request.key())
        .orElseThrow(
            () -> new EvidenceException("request:key", "no key named '" + request.key() + "'"));
  }

  /** Returns true if the agent may approve this request. */
  public boolean concerns(String agent, Ring ring) {
    return concerns(agent, key.name(), request().requester(), ring);
  }

  /**
   * Returns true if the agent may approve for a key. Other agents do not even see its requests, and
   * nobody is shown a coordinator's request for an automatic record.
   */
  public static boolean concerns(String agent, String key, String requester, Ring ring) {
    return ring.party(requester).filter(party -> party.role() == Role.COORDINATOR).isEmpty()
        && ring.registrations(agent).stream().anyMatch(a -> a.keys().contains(key));
  }

  /**
   * Returns a number that varies between requests, to spread work over equivalent devices and
   * approvers.
   */
  public int spread() {
    return id().hashCode();
  }

  /** Chooses parallel mode if both request and key allow it, otherwise serial. */
  private static SigningMode modeOf(SigningRequest request, Ring.KeySet key) {
    Optional<SigningMode> mode = SigningModes.choose(key, request);
    if (mode.isPresent()) {
      return mode.get();
    }
    throw new EvidenceException(
        "header:alg",
        "key "
            + key.name()
            + " does not allow "
            + request.alg()
            + " in mode "
            + request.mode()
            + "; allowed are "
            + key.record().algorithms());
  }

  /**
   * Returns why the request can never be signed although it has not expired: its requester is
   * revoked, replaced or without the right, its key is deleted or lost the purpose, or it is a
   * configuration record that is no longer the next (I3).
   */
  public Optional<String> whyOver(Ring ring) {
    SigningRequest asked = request.request();
    Optional<String> withoutKey = RequesterKeys.whyInvalid(request, ring);
    if (withoutKey.isPresent()) {
      return withoutKey;
    }
    Optional<String> withoutRight = failure(() -> request.requireRequesterIn(ring));
    if (withoutRight.isPresent()) {
      return withoutRight;
    }
    if (ring.key(key.name()).filter(Ring.KeySet::deleted).isPresent()) {
      return Optional.of("key " + key.name() + " was deleted");
    }
    if (MemberCertificate.isRequested(asked)) {
      return failure(() -> MemberCertificate.require(ring, request, content.orElse(null)));
    }
    if (key.record().version() > 1 && !allowedByRevision && slice.isEmpty()) {
      Optional<SigningRule.Violation> violation = violation(ring);
      if (violation.isPresent()) {
        return Optional.of(
            "the purposes of key " + key.name() + " were changed: " + violation.get().detail());
      }
      allowedByRevision = true;
    }
    if (!SigningRule.isRingRecord(asked) || content.isEmpty()) {
      return Optional.empty();
    }
    AdminDocument read = admin;
    if (read != null) {
      return read.isNext(ring)
          ? Optional.empty()
          : Optional.of(
              "the ring got its record %d while this request waited: repeat the command, which asks again if its change is still missing"
                  .formatted(read.sequence()));
    }
    try {
      admin = AdminDocument.read(asked, content.get().toByteArray(), ring);
      return Optional.empty();
    } catch (EvidenceException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the configuration that a request for a record proposes, unless it is {@linkplain
   * #whyOver over}.
   */
  public Optional<Configuration> proposed(Ring ring) {
    if (content.isEmpty() || whyOver(ring).isPresent()) {
      return Optional.empty();
    }
    if (proposed == null) {
      proposed = AdminDocument.proposedConfiguration(content.get().toByteArray(), ring);
    }
    return Optional.ofNullable(proposed);
  }

  /** Returns the owner consents that must follow this record, unless the request is over. */
  public List<OwnerConsent> attachedConsents(Ring ring) {
    if (!SigningRule.isRingRecord(request()) || content.isEmpty() || whyOver(ring).isPresent()) {
      return List.of();
    }
    List<OwnerConsent> read = consents;
    if (read == null) {
      read = AdminDocument.attachedConsents(content.get().toByteArray(), ring);
      consents = read;
    }
    return read;
  }

  /** Returns the JWS of the signed configuration record, if the document is one. */
  Optional<String> ringRecord(Octets signature) {
    return content
        .filter(document -> SigningRule.isRingRecord(request()))
        .map(document -> AdminDocument.signed(document.toByteArray(), signature.toByteArray()));
  }

  /**
   * Returns the form that is kept after the request ends. The document is dropped, unless it is a
   * signed configuration record, which may have to be applied again, or a batch or grant, which is
   * part of the evidence of its uses.
   */
  public ResolvedRequest after(RequestEvent ending) {
    boolean record = ending instanceof RequestEvent.Signed && SigningRule.isRingRecord(request());
    return record || Mandate.isMandate(request())
        ? this
        : new ResolvedRequest(request, Optional.empty(), key, mode, slice);
  }

  /** Returns what the request allows. It must be a batch or grant. */
  public Mandate mandate() {
    Mandate read = mandate;
    if (read == null) {
      read = Mandate.of(request, content.orElseThrow());
      mandate = read;
    }
    return read;
  }

  /**
   * Returns the statement that an approval must make to count. It is cached, because a batch's
   * follows from all entries, and is needed for each of them.
   */
  public Comparison comparison(Ring ring) {
    Ring now = ring.snapshot();
    AccessPolicy.Limits limits = now.policy().limits(request().key());
    Demand last = demand;
    if (last == null || !last.limits().equals(limits)) {
      last =
          new Demand(
              limits,
              slice.isPresent()
                  ? Comparison.ofAll(now, requests())
                  : Comparison.of(now, request, content));
      demand = last;
    }
    return last.comparison();
  }

  ResolvedRequest with(Slice entries) {
    return new ResolvedRequest(request, content, key, mode, Optional.of(entries));
  }

  /** Returns the entries, if this is the order for a slice. */
  public Optional<Slice> slice() {
    return slice;
  }

  /** Returns the request of each signature: its own, or those of its slice. */
  public List<SigningRequest> requests() {
    return slice.map(Slice::entries).orElse(List.of(request()));
  }

  /** Returns the session header under which one of {@link #requests} is signed in an attempt. */
  public SessionHeader header(int attempt, SessionHeader voted, int index) {
    if (slice.isEmpty()) {
      return voted;
    }
    SigningRequest entry = requests().get(index);
    return new AttemptPlan(
            attempt, headerMode(), record.keyId(), record.epoch(), voted.row(), voted.signers())
        .header(key, entry, Slice.id(entry));
  }

  public SignedRequest signed() {
    return request;
  }

  public SigningRequest request() {
    return request.request();
  }

  /** Returns the 32-byte request id. */
  public Octets id() {
    return request.id();
  }

  public Optional<Octets> content() {
    return content;
  }

  public Ring.KeySet key() {
    return key;
  }

  public SigningMode mode() {
    return mode;
  }

  /** Returns the mode in its session headers, which is parallel for the additive chain. */
  public SigningMode headerMode() {
    return record.family().mode();
  }

  public PublicRecord record() {
    return record;
  }

  public int threshold() {
    return key.record().threshold();
  }

  /** Returns {@code name/family}, the name under which devices report the share. */
  public String shareName() {
    return key.name() + "/" + record.family().label();
  }

  public String nameOf(int device) {
    return key.device(device).name();
  }

  /**
   * Returns an attempt's session header. Its session id and salt are derived, so it is the same
   * after a restart.
   */
  public SessionHeader header(int attempt, int row, List<Integer> signers, OptionalInt grantSlot) {
    Known last = known;
    if (last == null
        || last.attempt() != attempt
        || last.row() != row
        || !last.signers().equals(signers)
        || !last.grantSlot().equals(grantSlot)) {
      last = new Known(attempt, row, signers, grantSlot, derived(attempt, row, signers, grantSlot));
      known = last;
    }
    return last.header();
  }

  private SessionHeader derived(
      int attempt, int row, List<Integer> signers, OptionalInt grantSlot) {
    return new AttemptPlan(attempt, headerMode(), record.keyId(), record.epoch(), row, signers)
        .header(key, request(), id(), grantSlot);
  }

  /** Returns the padded document hash, which each device also computes for itself. */
  public EncodedMessage encoded(SessionHeader header) {
    return record.encode(header);
  }

  private static Optional<String> failure(Runnable check) {
    try {
      check.run();
      return Optional.empty();
    } catch (EvidenceException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
