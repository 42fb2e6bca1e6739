package io.countersign.deploy.keyfile;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;

/**
 * Extracts the private key block of a PEM file (RFC 7468), without copying any of the key into a
 * String.
 */
final class PemBlock {
  private static final byte[] BEGIN = ascii("-----BEGIN ");
  private static final byte[] DASHES = ascii("-----");
  private static final Set<String> KEYS =
      Set.of("PRIVATE KEY", "ENCRYPTED PRIVATE KEY", "RSA PRIVATE KEY", "OPENSSH PRIVATE KEY");
  private static final int LABEL_MAX = 64;
  private static final int SEQUENCE = 0x30;

  private PemBlock() {}

  /**
   * Returns the bytes of a PEM file's private key, or a copy of a DER file. The caller wipes them.
   *
   * @throws CheckFailed {@code import:form} if there is no block or it is not base64, {@code
   *     import:type} if no block is a private key, {@code import:encryption} for legacy PEM
   *     encryption
   */
  static byte[] der(byte[] file) {
    int begin = indexOf(file, BEGIN, 0);
    if (begin < 0 && file.length > 0 && file[0] == SEQUENCE) {
      return file.clone();
    }
    String other = "";
    while (begin >= 0) {
      int from = begin + BEGIN.length;
      int to = indexOf(file, DASHES, from);
      if (to < 0 || to - from > LABEL_MAX) {
        throw damaged();
      }
      String label = new String(file, from, to - from, StandardCharsets.US_ASCII);
      int end = indexOf(file, ascii("-----END " + label + "-----"), to + DASHES.length);
      if (end < 0) {
        throw damaged();
      }
      if (KEYS.contains(label)) {
        return decode(file, to + DASHES.length, end);
      }
      other = label;
      begin = indexOf(file, BEGIN, end);
    }
    if (other.isEmpty() && indexOf(file, ascii("ssh-"), 0) == 0) {
      throw new CheckFailed("import:type", "it is a public key: give the file without .pub");
    }
    if (other.isEmpty()) {
      ForeignKeys.refuse(file);
      throw damaged();
    }
    throw new CheckFailed(
        "import:type",
        "it holds no RSA or Ed25519 private key, but: " + other.replaceAll("[^ -~]", "?"));
  }

  /** Returns the number of PEM blocks that begin a private key of any type. */
  static int privateKeys(byte[] file) {
    byte[] ending = ascii("PRIVATE KEY");
    int count = 0;
    for (int at = indexOf(file, BEGIN, 0); at >= 0; at = indexOf(file, BEGIN, at + 1)) {
      int to = indexOf(file, DASHES, at + BEGIN.length);
      if (to >= 0 && Arrays.equals(file, to - ending.length, to, ending, 0, ending.length)) {
        count++;
      }
    }
    return count;
  }

  static CheckFailed damaged() {
    return new CheckFailed(
        "import:form",
        "it is damaged or not a key file: give PKCS#8 or PKCS#1 (PEM or DER), PKCS#12, OpenPGP, or OpenSSH's or minisign's form");
  }

  private static byte[] decode(byte[] file, int from, int to) {
    byte[] text = Arrays.copyOfRange(file, from, to);
    // Large enough for the decoder to write in place, without a copy of its own.
    byte[] decoded = new byte[text.length + 4];
    try {
      if (indexOf(text, ascii("Proc-Type"), 0) >= 0) {
        throw new CheckFailed(
            "import:encryption",
            "it is encrypted in the old form of PKCS#1: convert it with"
                + " 'openssl pkcs8 -topk8 -in KEY -out NEW'");
      }
      return Arrays.copyOf(decoded, Base64.getMimeDecoder().decode(text, decoded));
    } catch (IllegalArgumentException notBase64) {
      // The cause would quote a character of the key.
      throw new CheckFailed("import:form", "its block is not base64: take another copy of it");
    } finally {
      Arrays.fill(text, (byte) 0);
      Arrays.fill(decoded, (byte) 0);
    }
  }

  static boolean contains(byte[] file, String text) {
    return indexOf(file, ascii(text), 0) >= 0;
  }

  private static int indexOf(byte[] in, byte[] what, int from) {
    for (int i = from; i <= in.length - what.length; i++) {
      if (Arrays.equals(in, i, i + what.length, what, 0, what.length)) {
        return i;
      }
    }
    return -1;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
