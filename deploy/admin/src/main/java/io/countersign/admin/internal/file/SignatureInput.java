package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * A signature file as other programs write it: raw bytes, perhaps with a line end after them, or
 * hex, base64 or base64url.
 */
public final class SignatureInput {
  private static final int MAX_BYTES = 64 * 1024;
  private static final Pattern TEXT = Pattern.compile("[ -~\\s]+");

  /** The label that {@code openssl dgst -hex} puts before the digits. */
  private static final Pattern LABEL = Pattern.compile("^[\\w/-]+\\(.*\\)= ");

  private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]+");

  /** The object identifier of CMS SignedData, which follows the outer header. */
  private static final String CMS = "06092a864886f70d010702";

  /** The first packet that {@code gpg --sign} writes: compressed data, or a one-pass signature. */
  private static final Pattern OPENPGP_MESSAGE =
      Pattern.compile("\\xa3[\\x01-\\x03]|[\\x90\\xc4]\\x0d\\x03");

  private static final Pattern CONTAINER =
      Pattern.compile(
          "\"(?:signatures?|base64Signature)\"\\s*+:|/xmldsig#|pkcs7-(?:signature|mime)");

  /** Kinds of file that can enclose a signature which no format reads, by how they begin. */
  private static final Map<String, String> ENCLOSING =
      Map.of(
          "%PDF-",
          "a PDF document",
          "\\xd0\\xcf\\x11\\xe0",
          "an MSI or Office file",
          "MSCF",
          "a cabinet file",
          "[\\xce\\xcf]\\xfa\\xed\\xfe",
          "a Mach-O program",
          "xar!",
          "a macOS package");

  private SignatureInput() {}

  /**
   * Names the form of a file that no format recognizes, before a caller says that it is unsigned.
   *
   * @throws AdminException if another tool may find a signature in it
   */
  public static void refuseOtherForms(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return;
    }
    String text = latin1(head(file));
    if (OPENPGP_MESSAGE.matcher(text).lookingAt()) {
      throw unsupported(file, "is an OpenPGP message", "verify it with gpg");
    }
    for (var form : ENCLOSING.entrySet()) {
      if (Pattern.compile(form.getKey()).matcher(text).lookingAt()) {
        throw unsupported(
            file,
            "is " + form.getValue(),
            "check a signature inside it with the tool that made it, or give a detached signature");
      }
    }
    if (text.indexOf(0) < 0) {
      refuseOtherText(file, text);
    }
  }

  private static void refuseOtherText(Path file, String text) {
    if (text.contains("-----BEGIN PGP MESSAGE")) {
      throw unsupported(file, "is an OpenPGP message", "verify it with gpg");
    }
    // These are "untrusted comment:" and "-----BEGIN" in base64.
    if (text.startsWith("dW50cnVzdGVkIGNvbW1lbnQ6") || text.startsWith("LS0tLS1CRUdJTi")) {
      throw unsupported(
          file, "has one more layer of base64, as Tauri writes", "decode it with 'base64 -d'");
    }
    if (text.contains("# SIG # Begin signature block")) {
      throw unsupported(
          file, "is a signed PowerShell script", "verify it with Get-AuthenticodeSignature");
    }
    if (CONTAINER.matcher(text).find()) {
      throw unsupported(
          file,
          "has a signature inside JSON, XML or S/MIME",
          "verify it with the tool that made it");
    }
  }

  private static byte[] head(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(DocumentSource.filePath(file.toString()))) {
      return in.readNBytes(MAX_BYTES);
    }
  }

  /** Returns "" for raw bytes that begin like UTF-16 by chance. */
  private static String latin1(byte[] bytes) {
    try {
      return new String(MarkedText.toUtf8("the signature", bytes), StandardCharsets.ISO_8859_1);
    } catch (IOException notText) {
      return "";
    }
  }

  /**
   * Reads and decodes a signature. A binary file is returned whatever its length.
   *
   * @param isLength accepts the lengths in bytes that a signature can have
   * @throws AdminException if the file is in another format; a {@link VerificationException} if it
   *     is no signature at all
   */
  public static Octets read(Path file, IntPredicate isLength) throws IOException {
    byte[] raw = head(file);
    if (raw.length == 0) {
      throw refused(file, "is empty");
    }
    // Raw bytes may begin like a byte-order mark by chance, so they are decoded only if all is
    // text.
    String text = latin1(raw);
    byte[] bytes =
        !text.isEmpty() && TEXT.matcher(text).matches()
            ? decoded(file, text)
            : unended(raw, isLength);
    if (HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 20)).contains(CMS)) {
      throw unsupported(file, "is a CMS signature", "give it as a regular file, in DER or PEM");
    }
    if (!isLength.test(bytes.length) && OPENPGP_MESSAGE.matcher(text).lookingAt()) {
      throw unsupported(file, "is an OpenPGP message", "verify it with gpg");
    }
    return Octets.of(bytes);
  }

  private static byte[] unended(byte[] raw, IntPredicate isLength) {
    int length = raw.length;
    for (char end : new char[] {'\n', '\r'}) {
      if (length > 0 && !isLength.test(length) && raw[length - 1] == end) {
        length--;
      }
    }
    return Arrays.copyOf(raw, length);
  }

  private static byte[] decoded(Path file, String text) {
    refuseOtherText(file, text);
    if (text.contains("-----BEGIN ")) {
      throw unsupported(
          file,
          "has an armored block, and is not a plain RSA signature",
          "give a regular file that begins with an OpenPGP, SSH or CMS signature");
    }
    String digits = LABEL.matcher(text).replaceFirst("").replaceAll("[\\s:]", "");
    try {
      return HEX.matcher(digits).matches()
          ? HexFormat.of().parseHex(digits)
          : Base64.getDecoder().decode(digits.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw refused(file, "is text, but neither base64 nor hex: give the signature's file");
    }
  }

  private static VerificationException refused(Path file, String why) {
    return new VerificationException(VerificationException.Kind.BAD_SIGNATURE, file + " " + why);
  }

  private static AdminException unsupported(Path file, String form, String step) {
    return new AdminException(
        Reason.LOCAL,
        String.valueOf(DetachedSignatures.unsupported(file + " " + form, step).getMessage()));
  }
}
