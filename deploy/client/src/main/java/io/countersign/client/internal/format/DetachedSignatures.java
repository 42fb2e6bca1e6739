package io.countersign.client.internal.format;

import io.countersign.client.FormatException;
import io.countersign.deploy.config.internal.TextFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the formats share whose signature is a small file with a PKCS#1 v1.5 value in it. */
public final class DetachedSignatures {
  public static final int MAX_BYTES = 1024 * 1024;

  /** The limit on joined signatures, since each may cost a pass over the document. */
  public static final int MAX_SIGNATURES = 64;

  /** The start of a PKCS#1 v1.5 message, as a number: 01 and eight bytes of padding. */
  private static final BigInteger PADDING = new BigInteger("01ffffffffffffffff", 16);

  private static final int MOST_NAME_CHARS = 120;

  private static final Pattern BOUNDARY =
      Pattern.compile("-----(?:BEGIN|END) (PGP SIGNATURE|SSH SIGNATURE|CMS|PKCS7)");

  private DetachedSignatures() {}

  /** Reads a signature file, without a byte order mark. */
  public static byte[] read(Path file) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw unsupported("the signature file is larger than 1 MiB", "use the format's own tool");
    }
    return bytes;
  }

  /** Returns the start of a file as text, or "" if it is binary and may merely contain some. */
  public static String text(byte[] head) {
    String text = FormatText.of(head);
    return text.indexOf('\0') < 0 ? text : "";
  }

  /** Returns the document, without which a detached signature cannot be verified. */
  public static Path require(Optional<Path> document) {
    return document.orElseThrow(
        () -> new FormatException("this is a detached signature: name the signed file before it"));
  }

  /** Returns true if the key made this signature, of whatever document. It verifies nothing. */
  public static boolean isMadeBy(RSAPublicKey key, byte[] signature) {
    BigInteger modulus = key.getModulus();
    int length = (modulus.bitLength() + 7) / 8;
    return signature.length <= length
        && new BigInteger(1, signature)
            .modPow(key.getPublicExponent(), modulus)
            .shiftRight(8 * (length - 10))
            .equals(PADDING);
  }

  /** Returns a request's name: the file's, shortened so that the note always fits. */
  public static String requestName(Path input, String note) {
    return shortName(input) + " (" + note + ")";
  }

  /** Returns as much of a file's name as {@link #requestName} keeps. */
  public static String shortName(Path input) {
    int[] name = String.valueOf(input.getFileName()).codePoints().toArray();
    String kept = new String(name, 0, name.length);
    for (int points = name.length; kept.length() > MOST_NAME_CHARS; points--) {
      kept = new String(name, 0, points);
    }
    return kept;
  }

  public static FormatException bad(String cause) {
    return new FormatException(FormatException.Kind.BAD_SIGNATURE, "bad signature: " + cause);
  }

  /** Returns the failure for a signature that the right key made over other bytes. */
  public static FormatException changed() {
    return bad("the document or the signature was changed");
  }

  /** Returns the failure for an intact file whose place for a signature is empty. */
  public static FormatException unsigned(String cause) {
    return because(new Unsigned(), FormatException.Kind.BAD_SIGNATURE, "not signed: " + cause);
  }

  /** Returns the failure for a signature that was not checked, and so is neither good nor bad. */
  public static FormatException unsupported(String form, String step) {
    return because(
        new Unsupported(), FormatException.Kind.INPUT, "unsupported form: " + form + ": " + step);
  }

  private static final class Unsigned extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private static final class Unsupported extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private static FormatException because(Exception cause, FormatException.Kind kind, String text) {
    FormatException failure = new FormatException(kind, text);
    failure.initCause(cause);
    return failure;
  }

  public static FormatException unsupportedHash() {
    return unsupported(
        "its hash function is not SHA-256, SHA-384 or SHA-512",
        "ask for a signature with one of those");
  }

  /** Returns the failure for joined objects that can only be checked one by one. */
  public static FormatException several(String objects) {
    return unsupported("the file holds several " + objects, "put each into a file of its own");
  }

  /**
   * Returns true for a result of {@link #unsupported}. The public kinds are fixed, so its cause
   * marks it.
   */
  public static boolean isUnsupported(FormatException failure) {
    return failure.getCause() instanceof Unsupported;
  }

  /** Returns true for a result of {@link #unsigned}. */
  public static boolean isUnsigned(FormatException failure) {
    return failure.getCause() instanceof Unsigned;
  }

  /**
   * Converts a parser's complaint about a signed file to a bad signature, and keeps other failures.
   */
  public static FormatException asVerdict(FormatException failure) {
    return failure.kind() != FormatException.Kind.INPUT || isUnsupported(failure)
        ? failure
        : bad(String.valueOf(failure.getMessage()));
  }

  public static void requireWithinLimit(int signatures) {
    if (signatures > MAX_SIGNATURES) {
      throw unsupported("the file holds over " + MAX_SIGNATURES + " signatures", "split it");
    }
  }

  /** Checks that a text has no part of an armored signature beyond the blocks that were read. */
  public static void requireAllRead(String text, int blocks) {
    List<String> labels =
        BOUNDARY.matcher(text).results().map(one -> one.group(1).replace("PKCS7", "CMS")).toList();
    if (labels.stream().distinct().count() > 1) {
      throw several("signatures of different formats");
    }
    if (labels.size() > 2 * blocks) {
      throw bad("a signature block is damaged or cut");
    }
  }
}
