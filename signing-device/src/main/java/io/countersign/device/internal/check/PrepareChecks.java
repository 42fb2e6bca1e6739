package io.countersign.device.internal.check;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.key.SigningModes;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.member.MemberCertificate;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.policy.SliceRule;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Validates a {@code Prepare} message before the ledger and the approvals are consulted (I2). The
 * request must be valid and signed by a requester, the device must hold a share of the key, the key
 * must allow this purpose and content, and the plan must yield exactly the header hash H.
 * Everything is derived from the device's own configuration; the coordinator's H is only compared.
 */
public final class PrepareChecks {
  private final Ring ring;
  private final Ring.Party self;
  private final SessionHeaders sessions;
  private final ShareInventory holdings;
  private final DeviceLimits limits;

  /**
   * A request and plan that passed the checks.
   *
   * @param mandate the batch or grant that the request fits
   * @param grantSlot the slot that the header covers
   * @param slice the entries, if the request is the order for a slice
   */
  public record Checked(
      SignedRequest request,
      Ring.KeySet key,
      int index,
      Plan plan,
      HeaderHash header,
      Optional<Mandate> mandate,
      OptionalInt grantSlot,
      Optional<Slice> slice) {}

  public PrepareChecks(Ring ring, Ring.Party self, ShareInventory holdings, DeviceLimits limits) {
    this.ring = ring;
    this.self = self;
    this.sessions = new SessionHeaders(ring);
    this.holdings = holdings;
    this.limits = limits;
  }

  /**
   * Runs all checks, in the order given in docs/cryptography.md.
   *
   * @throws RefusalException or EvidenceException or CheckFailed, for the first check that fails
   */
  public Checked check(Prepare prepare, Optional<Use> use, Instant now) {
    SignedRequest request = SignedRequest.verified(prepare.signedRequest(), ring);
    checkId(prepare.request(), request);
    request.requireRequesterIn(ring);
    request.requireValidAt(now);
    Ring.KeySet key = key(request.request());
    EpochCheck.require(ring, key, prepare.plan());
    int index = index(key);
    checkRestore(request.request());
    boolean sliced =
        Slice.isOrder(request.request())
            && use.isPresent()
            && prepare.plan().mode().equals(SigningMode.PARALLEL.label());
    if (!sliced) {
      checkContent(key, request, prepare.content());
      LimitRule.require(ring, key, request.request(), prepare.content(), now);
    }
    PublicRecord record = family(request.request(), key, prepare.plan());
    Optional<Mandate> mandate = use.map(one -> one.check(request, ring, now));
    OptionalInt grantSlot =
        mandate
            .map(one -> Use.grantSlot(one.parent().request(), use.orElseThrow().slot()))
            .orElse(OptionalInt.empty());
    Optional<Slice> slice = Optional.empty();
    if (sliced) {
      Octets content = Objects.requireNonNullElse(prepare.content(), Octets.EMPTY);
      slice =
          Optional.of(SliceRule.require(ring, key, request, mandate.orElseThrow(), content, now));
    } else if (grantSlot.isPresent()) {
      KeySignatures.requireGrantable(
          ring, request.request(), Optional.ofNullable(prepare.content()));
    } else if (mandate.isPresent()) {
      BatchRule.require(
          mandate.get(), use.orElseThrow().slot(), Optional.ofNullable(prepare.content()));
    }
    HeaderHash header = header(request, key, index, record, prepare, grantSlot);
    return new Checked(request, key, index, prepare.plan(), header, mandate, grantSlot, slice);
  }

  /**
   * Checks that a document for the admin key is the next configuration record (I3).
   *
   * @return the record's number, or 0 for any other key
   * @throws RefusalException or EvidenceException or CheckFailed, for the first check that fails
   */
  public long ringRecord(Checked checked, @Nullable Octets content) {
    if (!SigningRule.isRingRecord(checked.request().request()) || content == null) {
      return 0;
    }
    AdminDocument document =
        AdminDocument.read(checked.request().request(), content.toByteArray(), ring);
    document.further().forEach(this::requireShares);
    Configuration next = AdminDocument.proposedConfiguration(content.toByteArray(), ring);
    requireAcknowledgedShares(next.record());
    requireOwnBuild(next.policy().software());
    return document.sequence();
  }

  /**
   * Checks that a record leaves this device armed. The devices that sign a wrong build into the
   * record can then also sign the record that corrects it.
   */
  private void requireOwnBuild(Software next) {
    if (!next.equals(ring.software()) && next.excludes(RunningBuild.hash())) {
      throw new RefusalException(
          Code.NOT_READY,
          "record:software",
          "%s signs no record that omits the build it runs: run 'countersign node update' on its machine first, or add --keep %s"
              .formatted(self.name(), RunningBuild.hash()));
    }
  }

  /**
   * Checks that this device still has each share that a commit says it acknowledged. After a
   * restore it has only the old share, which the commit would destroy.
   */
  private void requireAcknowledgedShares(RingRecord next) {
    List<Ring.KeySet> keys = List.copyOf(ring.keys());
    for (int i = 0; i < keys.size(); i++) {
      RingRecord.KeyEntry entry = next.keys().get(i);
      if (!KeyEpochs.isLater(ring.record().keys().get(i), entry)) {
        continue;
      }
      String key = keys.get(i).name();
      boolean acknowledged =
          AutomaticRecord.requireOrder(
                  ring, key, Instant.ofEpochSecond(AutomaticRecord.issued(next)))
              .indexOf(self.name())
              .filter(index -> !entry.holders().get(index - 1).isEmpty())
              .isPresent();
      if (acknowledged && holdings.lacks(key, entry.families().get(0).toRecord().keyId())) {
        throw new RefusalException(
            Code.NOT_READY,
            AutomaticRecord.SHARE_LOST,
            "%s no longer has the new share of key %s that this record commits: run 'countersign key refresh %s'"
                .formatted(self.name(), key, key));
      }
    }
  }

  /**
   * Checks that this device has its shares of a key being added, so that nobody can add a key that
   * the devices do not hold. The shares were verified by the ceremony and are again on loading.
   */
  private void requireShares(Ring.KeySet further) {
    if (further.indexOf(self.name()).isPresent()) {
      for (PublicRecord record : further.families().values()) {
        if (!holdings.isStored(further.name(), record)) {
          throw new RefusalException(
              Code.NOT_READY,
              "share:further",
              "the record gives %s a share of key %s, family %s, which it does not have: run the ceremony that deals it"
                  .formatted(self.name(), further.name(), record.family().label()));
        }
      }
    }
  }

  /** Checks that the id by which the coordinator routes is the hash of this request (I6). */
  static void checkId(Octets claimed, SignedRequest request) {
    if (!claimed.equals(request.id())) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "request:id",
          "the message names request " + claimed + ", its payload has " + request.id());
    }
  }

  private Ring.KeySet key(SigningRequest request) {
    Ring.KeySet key =
        ring.key(request.key())
            .orElseThrow(() ->
                new RefusalException(
                    Code.BAD_REQUEST,
                    "request:key",
                    "the ring has no key named '" + request.key() + "'"));
    if (key.deleted()) {
      throw new RefusalException(Code.EXPIRED, "request:key", "key " + key.name() + " was deleted");
    }
    return key;
  }

  private int index(Ring.KeySet key) {
    return key.indexOf(self.name())
        .orElseThrow(() ->
            new RefusalException(
                Code.BAD_REQUEST,
                "request:device",
                self.name() + " holds no share of key " + key.name()));
  }

  /**
   * Until a record lists its restore, a device signs only records that people approved. It has
   * forgotten its partial signatures, so a coordinator alone could make it sign a second record.
   */
  private void checkRestore(SigningRequest request) {
    requireNotSuperseded(ring, self.name(), holdings.restoreId());
    // A coordinator's word starts a hot standby, so its device may live and sign another record.
    boolean hot =
        holdings.restoreId().filter(id -> id.startsWith(HotStandbys.ID_PREFIX)).isPresent();
    if (hot
        || RequestKind.of(request) != RequestKind.ADMIN
        || AutomaticRecord.isDeclared(ring, request)) {
      requireListed(ring, self.name(), holdings.restoreId());
    }
  }

  /**
   * Requires that the record lists the restore that brought a device back, if there was one.
   *
   * @throws RefusalException {@code share:restored}
   */
  public static void requireListed(Ring ring, String device, Optional<String> restoreId) {
    requireNotSuperseded(ring, device, restoreId);
    if (restoreId.isPresent()
        && ring.policy().custody().restores().stream()
            .noneMatch(one -> one.id().equals(restoreId.get()) && one.party().equals(device))) {
      throw new RefusalException(
          Code.NOT_READY,
          "share:restored",
          "%s was restored from a backup, and no record says so yet: run 'countersign backup restore confirm'"
              .formatted(device));
    }
  }

  private static void requireNotSuperseded(Ring ring, String device, Optional<String> restoreId) {
    if (HotStandbys.isSuperseded(ring, device, restoreId)) {
      throw new RefusalException(
          Code.NOT_READY,
          "share:restored",
          "a hot standby has taken over from this machine of %s: stop it, and destroy its directory"
              .formatted(device));
    }
  }

  private void checkContent(Ring.KeySet key, SignedRequest request, @Nullable Octets content) {
    Optional<SigningRule.Violation> violation =
        switch (RequestKind.of(request.request()).action()) {
          case AUTHORIZE_USES -> throw neverSigned("a batch or grant");
          case OPEN_SHARE -> throw neverSigned("an unlock request");
          case REFUSE -> SigningRule.lacks(key, request.request().purpose());
          case SIGN, DECRYPT -> {
            if (MemberCertificate.isRequested(request.request())) {
              MemberCertificate.require(ring, request, content);
              yield Optional.empty();
            }
            yield SigningRule.check(ring, key, request, content);
          }
        };
    if (violation.isPresent()) {
      throw refusal(violation.get());
    }
  }

  private static RefusalException neverSigned(String what) {
    return new RefusalException(
        Code.NOT_AUTHORIZED, "request:purpose", what + " is approved, and never signed");
  }

  private static RefusalException refusal(SigningRule.Violation violation) {
    String detail = violation.detail();
    return switch (violation.reason()) {
      case PURPOSE -> new RefusalException(Code.NOT_AUTHORIZED, "request:purpose", detail);
      case FORM -> new RefusalException(Code.BAD_REQUEST, "content:missing", detail);
      case DIGEST -> new RefusalException(Code.NOT_AUTHORIZED, "content:digest-only", detail);
      case KIND -> new RefusalException(Code.NOT_AUTHORIZED, "content:kind", detail);
    };
  }

  /** Returns the key's sharing for the planned mode, after checking mode, algorithm and share. */
  private PublicRecord family(SigningRequest request, Ring.KeySet key, Plan plan) {
    SigningMode planned = mode(plan);
    SigningMode mode = SigningModes.ofAttempt(key, request, planned);
    if (!request.mode().equals(SigningRequest.MODE_ANY) && !request.mode().equals(mode.label())) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED,
          "header:mode",
          "the plan is " + mode.label() + ", the request wants " + request.mode());
    }
    PublicRecord record =
        key.sharing(planned)
            .orElseThrow(() ->
                new RefusalException(
                    Code.BAD_REQUEST,
                    "header:mode",
                    "key " + key.name() + " has no family for mode " + mode.label()));
    List<String> allowed = key.record().algorithms().getOrDefault(mode.label(), List.of());
    if (!allowed.contains(request.alg())) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED,
          "header:alg",
          request.alg()
              + " is not allowed for key "
              + key.name()
              + " in mode "
              + mode.label()
              + ", only "
              + allowed);
    }
    if (!holdings.isUsable(record.keyId())) {
      throw new RefusalException(
          Code.NOT_READY,
          "share",
          self.name()
              + " cannot use its share of key "
              + key.name()
              + ", family "
              + record.family().label()
              + (KeyEpochs.absent(ring, key.name()).contains(self.name())
                  ? ": it missed the last resharing and is catching up"
                  : ": see its log and status"));
    }
    return record;
  }

  private static SigningMode mode(Plan plan) {
    try {
      return SigningMode.fromLabel(plan.mode());
    } catch (IllegalArgumentException e) {
      throw new RefusalException(
          Code.BAD_REQUEST, "header:mode", "need parallel or serial, got another mode");
    }
  }

  private HeaderHash header(
      SignedRequest request,
      Ring.KeySet key,
      int index,
      PublicRecord record,
      Prepare prepare,
      OptionalInt grantSlot) {
    Plan plan = prepare.plan();
    if (plan.attempt() < 1 || plan.attempt() > limits.largestAttempt()) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "header:attempt",
          "attempts count from 1 to " + limits.largestAttempt() + ", got " + plan.attempt());
    }
    checkIndices(key, plan.signers());
    sessions.requireActive(key, plan.signers());
    SessionHeader header = sessions.header(key, request.request(), request.id(), plan, grantSlot);
    record.checkHeader(header); // header:key, :epoch, :mode, :signers, :row
    if (!plan.signers().contains(index)) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "header:signers",
          self.name() + " (index " + index + ") is not among the signers " + plan.signers());
    }
    HeaderHash own = header.hash();
    if (!own.octets().equals(prepare.header())) {
      throw new RefusalException(
          Code.BAD_REQUEST, "header:hash", "got " + prepare.header() + ", computed " + own);
    }
    return own;
  }

  /** Checks the signers' indices before they are looked up in the key metadata. */
  private static void checkIndices(Ring.KeySet key, List<Integer> signers) {
    for (int signer : signers) {
      if (signer < 1 || signer > key.n()) {
        throw new RefusalException(
            Code.BAD_REQUEST,
            "header:signers",
            "need devices of 1 to " + key.n() + ", got " + signers);
      }
    }
  }
}
