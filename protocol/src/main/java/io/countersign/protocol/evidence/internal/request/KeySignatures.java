package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes a request for a signature over an OpenPGP key, which can revoke the key or let another
 * sign in its name. A bare digest under another name cannot be told from a file's.
 */
public final class KeySignatures {
  /** The start of such a request's name. */
  public static final String NAME = "OpenPGP key signature: ";

  /**
   * The format of the subject that carries the hashed packets, because an Ed25519 key signs only
   * their hash.
   */
  public static final String FORMAT = "openpgp-key";

  private static final int LOWEST_TYPE = 0x10;
  private static final int END_BYTES = 6;
  private static final int VERSION_5_END_BYTES = 10;

  /** A version 3 trailer is only the type and a time. */
  private static final int VERSION_3_BYTES = 5;

  /** The types that cover a key and a user ID or attribute (RFC 9580, section 5.2.1). */
  private static final Set<Integer> OVER_USER_ID = Set.of(0x10, 0x11, 0x12, 0x13, 0x30);

  /** The types that cover only a key, or a key and a subkey. */
  private static final Set<Integer> OVER_KEYS = Set.of(0x18, 0x19, 0x1f, 0x20, 0x28);

  /** The version and the type of a signature. */
  public record Form(int version, int type) {}

  private KeySignatures() {}

  /**
   * Returns true if signing the bytes would make a key signature, or the request declares one. A
   * key's first certification counts as an ordinary document.
   */
  public static boolean isOne(Ring ring, SigningRequest request, Optional<Octets> content) {
    return (isDeclared(request) || content.flatMap(KeySignatures::over).isPresent())
        && content.flatMap(bytes -> FirstCertification.behind(ring, request, bytes)).isEmpty();
  }

  /** Returns true if the request's name or subject declares a key signature. */
  public static boolean isDeclared(SigningRequest request) {
    FileSubject subject = request.subject();
    return request.name().startsWith(NAME)
        || request.name().startsWith(FirstCertification.NAME)
        || (subject != null && subject.format().equals(FORMAT));
  }

  /**
   * Returns true for a key signature that poses as a file, or has a version that no sheet can
   * explain.
   */
  public static boolean isHidden(SigningRequest request, Octets content) {
    return over(content).filter(form -> form.version() != 4 || !isDeclared(request)).isPresent();
  }

  /**
   * Returns true if the key signs bare hashes, in which its devices cannot recognize a key
   * signature.
   */
  public static boolean canPassUnseen(KeyRecord key) {
    return key.signsAnything() || !KeyType.of(key).signsDigest();
  }

  /**
   * Refuses a key signature under a grant.
   *
   * @throws EvidenceException {@code mandate:purpose}
   */
  public static void requireGrantable(Ring ring, SigningRequest use, Optional<Octets> content) {
    if (isOne(ring, use, content)) {
      throw new EvidenceException(
          "mandate:purpose",
          "no grant covers a signature over an OpenPGP key, which '%s' would make: ask without the grant"
              .formatted(use.name()));
    }
  }

  /**
   * Returns the signature over a key that signing the bytes would make (RFC 9580, section 5.2.4).
   */
  public static Optional<Form> over(Octets content) {
    ByteBuffer hashed = content.asBuffer();
    return counted(hashed, 4, END_BYTES)
        .or(() -> counted(hashed, 5, VERSION_5_END_BYTES))
        .or(() -> counted(hashed, 6, END_BYTES))
        .or(() -> ofVersion3(hashed));
  }

  /**
   * Reads a trailer that ends with its version, 0xff and its length. A salt may precede the key.
   */
  private static Optional<Form> counted(ByteBuffer hashed, int version, int endBytes) {
    int end = hashed.limit() - endBytes;
    if (end < 0 || hashed.get(end) != version || hashed.get(end + 1) != (byte) 0xff) {
      return Optional.empty();
    }
    int length = hashed.getInt(hashed.limit() - Integer.BYTES);
    if (length < END_BYTES || length >= end || hashed.get(end - length) != version) {
      return Optional.empty();
    }
    int type = hashed.get(end - length + 1) & 0xff;
    return type >= LOWEST_TYPE ? Optional.of(new Form(version, type)) : Optional.empty();
  }

  /**
   * Recognizes a version 3 key signature. Any five bytes can be its trailer, so the rest must be
   * what its type covers. This version hashes a user ID without a header, so any bytes can be one.
   */
  private static Optional<Form> ofVersion3(ByteBuffer hashed) {
    int end = hashed.limit() - VERSION_3_BYTES;
    int next = afterKey(hashed, 0, end);
    if (next < 0) {
      return Optional.empty();
    }
    int type = hashed.get(end);
    boolean onlyKeys = next == end || afterKey(hashed, next, end) == end;
    return OVER_USER_ID.contains(type) || (OVER_KEYS.contains(type) && onlyKeys)
        ? Optional.of(new Form(3, type))
        : Optional.empty();
  }

  /** Returns the position after the key packet at {@code start}, or -1 if none fits there. */
  private static int afterKey(ByteBuffer hashed, int start, int end) {
    if (start >= end) {
      return -1;
    }
    long after =
        switch (hashed.get(start) & 0xff) {
          case 0x99 ->
              start > 0 || (hashed.get(3) >= 2 && hashed.get(3) <= 6)
                  ? start + 3L + hashed.getChar(start + 1)
                  : -1;
          case 0x9a, 0x9b -> start + 5L + Integer.toUnsignedLong(hashed.getInt(start + 1));
          default -> -1;
        };
    return after <= end ? (int) after : -1;
  }
}
