package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rule for what a key may sign. Coordinator, agent and device each apply it themselves.
 *
 * <p>A request names one purpose, which gives its {@link RequestKind}:
 *
 * <ul>
 *   <li>{@code document}: any bytes, enclosed or by digest. A key without {@link
 *       KeyRecord#digestOnly} needs the content, and refuses the signing inputs of other types.
 *       Enclosed content keeps the {@link SealRule}.
 *   <li>a typed purpose: enclosed content that parses as that type. A card may not request a CA
 *       certificate, or one for the signing key.
 *   <li>{@code admin}: for the key swa, a ring record, which the caller then checks with {@link
 *       AdminDocument}; for any other key, that key's own {@link KeyRevision}, {@link OwnerConsent}
 *       or {@link ChainApproval}.
 *   <li>{@code batch} or {@code grant}: a {@link Mandate} that covers only what the key may sign,
 *       and keeps the {@link BatchRule}. It is approved, and no device signs it.
 *   <li>{@code unlock}: an {@link UnlockDocument}, for any key. No device signs it either.
 *   <li>{@code unwrap}: an {@link UnwrapDocument} whose capsule was made for this request's key and
 *       requester. A key of that purpose signs nothing, and takes no batch or grant.
 *   <li>{@code licence}: the signing input of a {@link Statement}, under the name that says what it
 *       is.
 * </ul>
 */
public final class SigningRule {
  private SigningRule() {}

  /** The part of the rule that a request breaks. Each party reports it under its own check name. */
  public enum Reason {
    /** The key does not have the request's purpose. */
    PURPOSE,
    /** The content is missing, unexpected or too long for the request's form. */
    FORM,
    /** The content is needed, and only its digest is given. */
    DIGEST,
    /** The purpose does not allow this content. */
    KIND
  }

  /**
   * A breach of the rule.
   *
   * @param detail a message with the cause and the next step
   */
  public record Violation(Reason reason, String detail) {}

  /** Tells whether a request is for a ring record. No key but the admin key signs one. */
  public static boolean isRingRecord(SigningRequest request) {
    return RequestKind.of(request) == RequestKind.ADMIN && request.key().equals(RingRecord.SWA);
  }

  /**
   * Tells whether a key may be asked for a purpose. Every key that signs at all signs its own
   * revisions as admin.
   */
  public static boolean hasPurpose(KeyRecord key, String purpose) {
    return (RequestKind.of(purpose) == RequestKind.ADMIN && !key.unwraps())
        || key.purposes().contains(purpose);
  }

  /**
   * Applies the rule.
   *
   * @param content the document; null if none came with the request
   * @return empty if the key may sign it
   * @throws EvidenceException {@code request:digest} if the content is not the request's document
   */
  public static Optional<Violation> check(
      Ring.KeySet key, SignedRequest signed, @Nullable Octets content) {
    return Mandate.isMandate(signed.request())
        ? checkMandate(key, signed, content)
        : checkRequest(key, signed.request(), content).or(() -> checkCard(key, signed, content));
  }

  /** A card's key is open in a browser. It cannot request a batch or grant at all. */
  private static Optional<Violation> checkCard(
      Ring.KeySet key, SignedRequest signed, @Nullable Octets content) {
    if (content == null
        || RequestKind.of(signed.request()) != RequestKind.X509
        || !CardRequests.isSignedByCard(signed.jws())) {
      return Optional.empty();
    }
    try {
      CertificateLimits.requireEndEntity(key.verificationKey(), content);
      return Optional.empty();
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, casts included.
      return violation(
          Reason.KIND,
          "a card may not request this certificate, because %s: use the requester's own directory"
              .formatted(e instanceof Breach ? e.getMessage() : "it is malformed"));
    }
  }

  /** Applies the rule, and lets a crypto service ask for the root key of its domain. */
  public static Optional<Violation> check(
      Ring ring, Ring.KeySet key, SignedRequest signed, @Nullable Octets content) {
    SigningRequest request = signed.request();
    return UnwrapDocument.isRequested(request) && hasPurpose(key.record(), request.purpose())
        ? checkUnwrap(key, request, content, read -> read.verify(ring, key, request.requester()))
        : check(key, signed, content);
  }

  private static Optional<Violation> checkMandate(
      Ring.KeySet key, SignedRequest signed, @Nullable Octets content) {
    if (key.record().unwraps()) {
      return lacks(key, signed.request().purpose());
    }
    if (content == null) {
      return violation(Reason.FORM, "a batch or grant needs its content");
    }
    signed.requireContent(content.toByteArray());
    Mandate mandate;
    try {
      mandate = Mandate.of(signed, content);
    } catch (EvidenceException e) {
      return violation(Reason.KIND, String.valueOf(e.getMessage()));
    }
    if (mandate.terms() instanceof Grant grant) {
      return grant.purposes().stream()
          .filter(purpose -> !hasPurpose(key.record(), purpose))
          .findFirst()
          .flatMap(purpose -> lacks(key, purpose));
    }
    List<Batch.Entry> entries = ((Batch) mandate.terms()).entries();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = mandate.entries().get(slot);
      Optional<Violation> found = checkEntry(key, entry, entries.get(slot).enclosed());
      if (found.isPresent()) {
        return violation(found.get().reason(), entry.name() + ": " + found.get().detail());
      }
    }
    return BatchRule.objection(mandate).flatMap(why -> violation(Reason.KIND, why));
  }

  /** A document that the list gives by its digest may still be enclosed when it is signed. */
  private static Optional<Violation> checkEntry(
      Ring.KeySet key, SigningRequest entry, Optional<Octets> content) {
    if (key.record().algorithms().values().stream().noneMatch(all -> all.contains(entry.alg()))) {
      return violation(Reason.KIND, entry.alg() + " is not allowed for key " + key.name());
    }
    boolean later = content.isEmpty() && entry.size() >= 0 && entry.size() <= Wire.MAX_CONTENT;
    return later && hasPurpose(key.record(), entry.purpose())
        ? Optional.empty()
        : checkRequest(key, entry, content.orElse(null));
  }

  /** Returns the violation of asking a key for a purpose that it lacks. It is never empty. */
  public static Optional<Violation> lacks(Ring.KeySet key, String purpose) {
    if (key.record().unwraps()) {
      return violation(Reason.PURPOSE, neverSigns(key.name()));
    }
    return violation(
        Reason.PURPOSE,
        "key %s is for %s, not for %s; if its purposes changed, run 'countersign ring record'"
            .formatted(key.name(), key.record().purposes(), purpose));
  }

  static Optional<Violation> checkRequest(
      Ring.KeySet key, SigningRequest request, @Nullable Octets content) {
    RequestKind.Content expected = RequestKind.of(request).content();
    if (expected != RequestKind.Content.UNLOCK && !hasPurpose(key.record(), request.purpose())) {
      return lacks(key, request.purpose());
    }
    return switch (expected) {
      case DOCUMENT ->
          checkSignable(
              key,
              request,
              content,
              bytes ->
                  checkDocument(key.record(), request, bytes)
                      .or(() -> checkSeal(key.record(), request, bytes)));
      case TYPED ->
          checkSignable(
              key, request, content, bytes -> checkTyped(key.record(), request.purpose(), bytes));
      case LICENCE ->
          checkSignable(key, request, content, bytes -> checkLicence(key, request, bytes));
      case ADMIN -> checkSignable(key, request, content, bytes -> checkAdmin(key, request, bytes));
      case UNLOCK -> checkUnlock(request, content);
      case UNWRAP ->
          checkUnwrap(key, request, content, read -> read.verify(key, request.requester()));
      // A mandate could get here only as an entry of another.
      case MANDATE, NONE -> lacks(key, request.purpose());
    };
  }

  /** Checks the form, size and digest of content to be signed, and then its type. */
  private static Optional<Violation> checkSignable(
      Ring.KeySet key,
      SigningRequest request,
      @Nullable Octets content,
      Function<byte[], Optional<Violation>> checkType) {
    if (content == null) {
      return checkWithoutContent(key.record(), request);
    }
    if (request.form().equals(SigningRequest.FORM_DIGEST)) {
      return violation(
          Reason.FORM,
          "the request says that only its digest is given, and a document is enclosed");
    }
    if (LargeContent.applies(request.purpose(), content.length())) {
      return LargeContent.fault(request, content).flatMap(why -> violation(Reason.KIND, why));
    }
    if (content.length() > Wire.MAX_CONTENT) {
      return violation(
          Reason.FORM,
          "the document has %d bytes, at most %d may be enclosed: send its digest alone"
              .formatted(content.length(), LargeContent.limit(request.purpose())));
    }
    byte[] bytes = content.toByteArray();
    request.requireContent(bytes);
    return checkType.apply(bytes);
  }

  private static Optional<Violation> checkAdmin(
      Ring.KeySet key, SigningRequest request, byte[] content) {
    if (isRingRecord(request)) {
      return checkTyped(key.record(), request.purpose(), content);
    }
    return ChainApproval.isClaimed(content)
        ? checkChain(key, request, content)
        : checkRevision(key, request, content);
  }

  private static Optional<Violation> checkChain(
      Ring.KeySet key, SigningRequest request, byte[] content) {
    try {
      var _ = ChainApproval.requireRequest(key, request, content);
      return Optional.empty();
    } catch (EvidenceException e) {
      return violation(Reason.KIND, "this chain cannot be imported (" + e.getMessage() + ")");
    }
  }

  private static Optional<Violation> checkLicence(
      Ring.KeySet key, SigningRequest request, byte[] content) {
    try {
      Statement.requireRequest(request, key.publicKey(), content);
      return Optional.empty();
    } catch (EvidenceException e) {
      return violation(
          Reason.KIND,
          "key %s signs only licences: use 'countersign release' (%s)"
              .formatted(key.name(), e.getMessage()));
    }
  }

  private static Optional<Violation> checkUnlock(SigningRequest request, @Nullable Octets content) {
    try {
      var _ = UnlockDocument.read(request, content);
      return Optional.empty();
    } catch (EvidenceException e) {
      return violation(Reason.KIND, String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Violation> checkUnwrap(
      Ring.KeySet key,
      SigningRequest request,
      @Nullable Octets content,
      Consumer<UnwrapDocument> verify) {
    UnwrapDocument document;
    try {
      document = UnwrapDocument.read(request, content);
    } catch (EvidenceException e) {
      return violation(Reason.KIND, neverSigns(key.name()) + " (" + e.getMessage() + ")");
    }
    try {
      verify.accept(document);
      return Optional.empty();
    } catch (EvidenceException e) {
      return violation(Reason.KIND, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the reason why an Ed25519 key refuses a digest or a large file. */
  public static String needsMessage(String key) {
    return "the Ed25519 key %s signs a whole message of at most 1 MiB, never a digest: for a larger file use --as sshsig, openpgp, minisign or cms"
        .formatted(key);
  }

  /** Returns the reason why a key of purpose {@code unwrap} refuses a document. */
  public static String neverSigns(String key) {
    return "key %s only unwraps, one capsule in each request, and never signs: use another key"
        .formatted(key);
  }

  private static Optional<Violation> checkWithoutContent(KeyRecord key, SigningRequest request) {
    if (!KeyType.of(key).signsDigest()) {
      return violation(Reason.DIGEST, needsMessage(key.name()));
    }
    boolean document = RequestKind.of(request) == RequestKind.DOCUMENT;
    boolean allowed = document && key.signsAnything();
    int limit = LargeContent.limit(request.purpose());
    String most = (limit >> 20) + " MiB";
    boolean large = request.size() > limit;
    // Some clients state the form 'content' for a file that is too large to enclose.
    if (request.form().equals(SigningRequest.FORM_CONTENT) && (allowed || !large)) {
      return violation(
          Reason.FORM,
          "the request says that its document is enclosed, and it is not"
              + (large
                  ? "; a file over " + most + " is sent by its digest: update the client"
                  : ""));
    }
    return allowed
        ? Optional.empty()
        : violation(Reason.DIGEST, needsContent(key, request.purpose(), large));
  }

  static String needsContent(KeyRecord key, String purpose, boolean large) {
    int limit = LargeContent.limit(purpose);
    String cause =
        "key %s signs only content that its devices can inspect, %s"
            .formatted(
                key.name(), large ? "at most " + (limit >> 20) + " MiB" : "never a digest alone");
    if (large && limit < LargeContent.MAX_BYTES && hasPurpose(key, ContentKind.CRL.purpose())) {
      cause += ", or 8 MiB for a TBSCertList in DER";
    }
    return cause
        + "; "
        + (RequestKind.of(purpose) == RequestKind.DOCUMENT
            ? lifting(key)
            : "use a key of purpose document");
  }

  private static Optional<Violation> checkDocument(
      KeyRecord key, SigningRequest request, byte[] content) {
    if (key.signsAnything()) {
      return Optional.empty();
    }
    if (KeySignatures.isHidden(request, Octets.of(content))) {
      return violation(
          Reason.KIND,
          "the document would make a signature over an OpenPGP key, which key %s refuses in this form: use 'countersign key openpgp', or sign a keyring with --as openpgp"
              .formatted(key.name()));
    }
    return ContentKind.ofSigningInput(content)
        .flatMap(kind ->
            violation(
                Reason.KIND,
                "the document is a signing input of type %s, which key %s refuses; %s"
                    .formatted(kind.purpose(), key.name(), lifting(key))));
  }

  private static Optional<Violation> checkSeal(
      KeyRecord key, SigningRequest request, byte[] content) {
    return SealRule.objection(key, request, Octets.of(content))
        .flatMap(why -> violation(Reason.KIND, why));
  }

  private static Optional<Violation> checkTyped(KeyRecord key, String purpose, byte[] content) {
    ContentKind kind = ContentKind.of(content);
    if (kind.purpose().equals(purpose)) {
      return Optional.empty();
    }
    String found =
        switch (kind) {
          case DOCUMENT -> "is an ordinary document (ASN.1 must be DER, not PEM)";
          case UNREADABLE -> "is malformed";
          default -> "is of type " + kind.purpose();
        };
    return violation(
        Reason.KIND,
        "the content does not parse as %s, it %s; key %s is for %s"
            .formatted(purpose, found, key.name(), key.purposes()));
  }

  private static Optional<Violation> checkRevision(
      Ring.KeySet key, SigningRequest request, byte[] content) {
    try {
      if (OwnerConsent.isConsent(content)) {
        OwnerConsent.requireRequest(key, request, content);
      } else {
        KeyRevision.requireRequest(key, request, content);
      }
      return Optional.empty();
    } catch (EvidenceException e) {
      return violation(
          Reason.PURPOSE,
          "as admin, key %s signs only a change of its own purposes or its consent, and swa the ring's records (%s)"
              .formatted(key.name(), e.getMessage()));
    }
  }

  private static String lifting(KeyRecord key) {
    return "to let it sign any file, run 'countersign key purposes %s %s'"
        .formatted(key.name(), String.join(" ", key.purposes().names()));
  }

  private static Optional<Violation> violation(Reason reason, String detail) {
    return Optional.of(new Violation(reason, detail));
  }
}
