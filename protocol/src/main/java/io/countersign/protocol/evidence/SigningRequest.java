package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to sign one document with one key and algorithm. Its id is the SHA-256 of the
 * signed JWS payload, so a request always has the same id everywhere (I6).
 *
 * @param v version: 1; 2 with a note; 3 with loseKeys or a subject; 4 with a seal
 * @param key name of the key
 * @param purpose one of the key's purposes, stated here so that the requester's signature covers
 *     it; or {@code batch} or {@code grant} for a request that is only approved
 * @param alg label such as {@code RSASSA-PKCS1-v1_5-SHA256}
 * @param mode {@code parallel}, {@code serial} or {@code any}
 * @param digest hash of the document under the algorithm's hash function, lower-case hex
 * @param size of the document in bytes, or {@link #SIZE_UNKNOWN}
 * @param name the document name that approvers see, without a path
 * @param form {@code content} if the document is enclosed, {@code digest} if only its digest is
 *     sent
 * @param requester name of the requester
 * @param notBefore epoch seconds
 * @param notAfter epoch seconds; no approval, vote or signature is given later
 * @param nonce 16 bytes in hex, chosen by the client
 * @param note the requester's reason, which nobody verifies; empty for none
 * @param loseKeys the keys that a change of the ring may lose for good, separated by commas; empty
 *     for none
 * @param subject the file that the document was made from, or null
 * @param seal the key to which devices encrypt their parts; null for an ordinary signature
 */
@MayLack({"subject", "seal"})
@ReadsUpTo(
    value = SigningRequest.SEALED_VERSION,
    adds = {"note", "loseKeys"})
public record SigningRequest(
    int v,
    String key,
    String purpose,
    String alg,
    String mode,
    String digest,
    long size,
    String name,
    String form,
    String requester,
    long notBefore,
    long notAfter,
    String nonce,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String note,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String loseKeys,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FileSubject subject,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Seal seal) {
  public static final String TYPE = "countersign-request+jws";
  public static final int VERSION = 1;

  /** The version that has a {@link #note}. */
  static final int NOTED_VERSION = 2;

  /** The version that has {@link #loseKeys} or a {@link #subject}. */
  static final int EXTENDED_VERSION = 3;

  /** The version that has a {@link #seal}. A node that cannot seal refuses it. */
  static final int SEALED_VERSION = 4;

  /** Maximum validity of a request: 400 days. */
  public static final long MAX_VALIDITY_SECONDS = 400L * 24 * 3600;

  /** The latest allowed timestamp, the end of the year 9999, which every reader can display. */
  public static final long LAST_SECOND = 253_402_300_799L;

  /** The size in a request of form {@code digest} whose requester has only the digest. */
  public static final long SIZE_UNKNOWN = -1;

  public static final String FORM_CONTENT = "content";
  public static final String FORM_DIGEST = "digest";
  public static final String MODE_ANY = "any";

  public SigningRequest {
    check((seal != null) == (v == SEALED_VERSION), "version 4 has a seal, and no other has");
    check(
        seal == null
            || (RequestKind.of(purpose) == RequestKind.DOCUMENT
                && mode.equals("parallel")
                && form.equals(FORM_CONTENT)),
        "a seal needs the purpose document, mode parallel and form content");
    Remarks.require(
        "request",
        "note",
        note,
        loseKeys.isEmpty() && subject == null && seal == null ? v : version(note, "", null, null),
        NOTED_VERSION);
    check(
        subject == null
            || ((v == EXTENDED_VERSION || seal != null) && RequestKind.of(purpose).signsFiles()),
        "a subject needs version 3 and the purpose document, cms or jws");
    if (!loseKeys.isEmpty()) {
      check(
          v == EXTENDED_VERSION && RequestKind.of(purpose) == RequestKind.ADMIN,
          "loseKeys needs version 3 and the purpose admin");
      List.of(loseKeys.split(",", -1)).forEach(lost -> Name.require("key", lost));
    }
    Name.require("key", key);
    Name.require("purpose", purpose);
    Name.require("requester", requester);
    SignatureAlgorithm algorithm = algorithm(alg);
    check(
        mode.equals("parallel") || mode.equals("serial") || mode.equals(MODE_ANY),
        "mode must be parallel, serial or any, got '" + Name.printable(mode) + "'");
    check(
        Hex.spells(digest, algorithm.digestLength()),
        "digest must be " + algorithm.digestLength() + " bytes in lower-case hex");
    check(
        size >= 0 || (size == SIZE_UNKNOWN && form.equals(FORM_DIGEST)),
        "size must not be negative, got " + size);
    check(
        FileSubject.isName(name),
        "document name must have 1 to 255 characters, no '/' and no control characters");
    check(
        form.equals(FORM_CONTENT) || form.equals(FORM_DIGEST),
        "form must be content or digest, got '" + Name.printable(form) + "'");
    check(
        notBefore > 0
            && notAfter > notBefore
            && notAfter <= LAST_SECOND
            && notAfter - notBefore <= MAX_VALIDITY_SECONDS,
        "validity must be positive, at most "
            + MAX_VALIDITY_SECONDS
            + " s, and end before the year 10000");
    check(Hex.spells(nonce, 16), "nonce must be 16 bytes in lower-case hex");
  }

  /** Creates a request that has no seal. */
  public SigningRequest(
      int v,
      String key,
      String purpose,
      String alg,
      String mode,
      String digest,
      long size,
      String name,
      String form,
      String requester,
      long notBefore,
      long notAfter,
      String nonce,
      String note,
      String loseKeys,
      @Nullable FileSubject subject) {
    this(
        v, key, purpose, alg, mode, digest, size, name, form, requester, notBefore, notAfter, nonce,
        note, loseKeys, subject, null);
  }

  /** Creates a request that has no subject and may lose no key. */
  public SigningRequest(
      int v,
      String key,
      String purpose,
      String alg,
      String mode,
      String digest,
      long size,
      String name,
      String form,
      String requester,
      long notBefore,
      long notAfter,
      String nonce,
      String note) {
    this(
        v, key, purpose, alg, mode, digest, size, name, form, requester, notBefore, notAfter, nonce,
        note, "", null);
  }

  /** Creates a request without a note. */
  public SigningRequest(
      int v,
      String key,
      String purpose,
      String alg,
      String mode,
      String digest,
      long size,
      String name,
      String form,
      String requester,
      long notBefore,
      long notAfter,
      String nonce) {
    this(
        v, key, purpose, alg, mode, digest, size, name, form, requester, notBefore, notAfter, nonce,
        "");
  }

  /**
   * Returns this request with a note, in the earliest version that can hold it.
   *
   * @param text one line of at most 256 characters; empty for none
   */
  public SigningRequest withNote(String text) {
    return with(text, loseKeys, subject, seal);
  }

  /** Returns this request with {@link #loseKeys}, in the earliest version that can hold them. */
  public SigningRequest withLoseKeys(String keys) {
    return with(note, keys, subject, seal);
  }

  /** Returns this request with a subject or none, in the earliest version that can hold it. */
  public SigningRequest withSubject(@Nullable FileSubject file) {
    return with(note, loseKeys, file, seal);
  }

  /** Returns this request with a seal. */
  public SigningRequest withSeal(Seal wanted) {
    return with(note, loseKeys, subject, wanted);
  }

  /** Returns true if only the requester can combine this request's signature. */
  public boolean hasSeal() {
    return seal != null;
  }

  /** Returns this request with its document enclosed, or given by its digest. */
  public SigningRequest enclosing(boolean document) {
    String other = document ? FORM_CONTENT : FORM_DIGEST;
    return new SigningRequest(
        v, key, purpose, alg, mode, digest, size, name, other, requester, notBefore, notAfter,
        nonce, note, loseKeys, subject, seal);
  }

  private static int version(
      String note, String loseKeys, @Nullable FileSubject subject, @Nullable Seal seal) {
    if (seal != null) {
      return SEALED_VERSION;
    }
    if (!loseKeys.isEmpty() || subject != null) {
      return EXTENDED_VERSION;
    }
    return note.isEmpty() ? VERSION : NOTED_VERSION;
  }

  private SigningRequest with(
      String text, String keys, @Nullable FileSubject file, @Nullable Seal wanted) {
    return new SigningRequest(
        version(text, keys, file, wanted),
        key,
        purpose,
        alg,
        mode,
        digest,
        size,
        name,
        form,
        requester,
        notBefore,
        notAfter,
        nonce,
        text,
        keys,
        file,
        wanted);
  }

  public SignatureAlgorithm algorithm() {
    return algorithm(alg);
  }

  /** Returns the document's hash, of {@code algorithm().digestLength()} bytes. */
  public Octets dochash() {
    return Octets.ofHex(digest);
  }

  /**
   * Tells whether a document is the one that this request is for.
   *
   * @param otherDigest its hash under {@link #algorithm}
   */
  public boolean matches(long otherSize, Octets otherDigest) {
    return (size == otherSize || size == SIZE_UNKNOWN) && otherDigest.equals(dochash());
  }

  /**
   * Requires that content is the request's document.
   *
   * @throws EvidenceException {@code request:digest} if its length or hash differs
   */
  public void requireContent(byte[] content) {
    if (content.length != size || !hash(content).equals(dochash())) {
      throw new EvidenceException(
          "request:digest",
          "the content ("
              + content.length
              + " bytes) is not the document of the request ("
              + size
              + " bytes, digest "
              + digest
              + ")");
    }
  }

  private Octets hash(byte[] content) {
    String function = algorithm().hashAlgorithm();
    try {
      return Octets.of(MessageDigest.getInstance(function).digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + function, e);
    }
  }

  private static SignatureAlgorithm algorithm(String label) {
    try {
      return SignatureAlgorithm.fromLabel(label);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("request", "unknown algorithm '" + Name.printable(label) + "'");
    }
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("request", detail);
    }
  }
}
