package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a request of purpose {@code unwrap}. The capsule's proof covers a label made of
 * the request's key and requester and of {@link #what}, so nobody can have another's capsule
 * opened, or their own under a false description. {@link DomainRoots} has the two exceptions.
 *
 * @param what names the secret for approvers
 * @param capsule empty for a derived root key, as is the proof
 * @param recipient the ephemeral P-256 key to which devices seal their results, as
 *     SubjectPublicKeyInfo
 * @param without devices that the coordinator must not ask, because they gave a wrong value before
 */
@ReadsUpTo(UnwrapDocument.VERSION)
public record UnwrapDocument(
    int v, String what, Octets capsule, Octets proof, Octets recipient, List<String> without) {
  static final int VERSION = 1;
  static final String CHECK = "unwrap:document";

  private static final int MAX_BYTES = 32 * 1024;
  private static final int MAX_WHAT = 200;

  public UnwrapDocument {
    without = List.copyOf(without);
    require(v == VERSION, "version " + v + ", this program knows " + VERSION);
    requireWhat(what);
    without.forEach(device -> Name.require("device", device));
    try {
      var _ = IdentityPublicKey.fromSpki(recipient.toByteArray());
    } catch (IllegalArgumentException notAKey) {
      throw new EvidenceException(CHECK, "the recipient is not a P-256 public key");
    }
  }

  /** Returns true for a request of purpose {@code unwrap}. */
  public static boolean isRequested(SigningRequest request) {
    return RequestKind.of(request) == RequestKind.UNWRAP;
  }

  /**
   * Reads the content of an unwrap request. It does not {@link #verify} the capsule.
   *
   * @throws EvidenceException {@code request:digest}, {@code unwrap:document}
   */
  public static UnwrapDocument read(SigningRequest request, @Nullable Octets content) {
    if (content == null || content.length() > MAX_BYTES) {
      throw new EvidenceException(CHECK, "an unwrap request needs its content, of at most 32 KiB");
    }
    request.requireContent(content.toByteArray());
    UnwrapDocument document = Json.read(CHECK, content.toByteArray(), UnwrapDocument.class);
    require(
        isRequested(request)
            && request.mode().equals(SigningMode.PARALLEL.label())
            && request.form().equals(SigningRequest.FORM_CONTENT)
            && request.name().equals(document.title()),
        "the request needs purpose unwrap, mode parallel, form content and the name '%s'"
            .formatted(document.title()));
    return document;
  }

  /**
   * Verifies that the capsule was made for this key, requester and description.
   *
   * @throws EvidenceException {@code capsule:proof}
   */
  public void verify(Ring.KeySet key, String requester) {
    require(!DomainRoots.isAskedBy(this), "only a service of its domain gets a root key");
    verifyCapsule(key, requester);
  }

  /**
   * As {@link #verify(Ring.KeySet, String)}, but also accepts the request for a root key to which
   * the record entitles the requester.
   *
   * @throws EvidenceException {@code capsule:proof}, {@code unwrap:document}
   */
  public void verify(Ring ring, Ring.KeySet key, String requester) {
    if (DomainRoots.isAskedBy(this)) {
      DomainRoots.requireEntitled(ring, key.name(), requester, this);
    }
    if (!isDerived()) {
      verifyCapsule(key, requester);
    }
  }

  boolean isDerived() {
    return capsule.length() == 0 && proof.length() == 0;
  }

  private Octets capsuleLabel(String key, String requester) {
    return DomainRoots.formerLabel(key, what).orElseGet(() -> label(key, requester, what));
  }

  private void verifyCapsule(Ring.KeySet key, String requester) {
    try {
      new Capsule(capsule, proof).verify(key.modulus(), capsuleLabel(key.name(), requester));
    } catch (CheckFailed wrong) {
      throw new EvidenceException(
          wrong.check(),
          "the capsule is damaged, or was not made for key %s, requester %s and '%s'"
              .formatted(key.name(), requester, what));
    }
  }

  /**
   * Returns the capsule as the number whose root an attempt takes. The request must have been
   * verified: this does not check who may have a root key.
   *
   * @throws CheckFailed {@code capsule:proof}
   */
  public EncodedMessage message(SigningRequest request, PublicRecord record, SessionHeader header) {
    return isDerived()
        ? Capsule.hashOf(record.modulus(), DomainRoots.label(request.key(), what), header)
        : new Capsule(capsule, proof)
            .message(record.modulus(), capsuleLabel(request.key(), request.requester()), header);
  }

  /** Returns the name of the request, which lists show and machines' rules match. */
  public String title() {
    return "unwrap " + what;
  }

  /** Returns the content for the request. */
  public Octets encode() {
    return Octets.of(Json.write(this));
  }

  static Octets label(String key, String requester, String what) {
    return new Enc()
        .text("countersign/unwrap")
        .text(key)
        .text(requester)
        .octets(Octets.of(what.getBytes(StandardCharsets.UTF_8)))
        .toOctets();
  }

  static void requireWhat(String what) {
    require(
        !what.isBlank()
            && what.length() <= MAX_WHAT
            && what.codePoints().noneMatch(point -> point == '/' || Name.isControl(point)),
        "the description needs 1 to " + MAX_WHAT + " characters, no '/' and no control characters");
  }

  static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
