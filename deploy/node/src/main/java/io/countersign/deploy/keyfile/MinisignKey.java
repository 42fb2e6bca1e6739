package io.countersign.deploy.keyfile;

import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.Blake2bDigest;

/**
 * Reads a secret key of minisign, with or without a passphrase.
 *
 * <p>Secrets: passphrase and key; the file's text cannot be wiped.
 */
final class MinisignKey {
  private static final String COMMENT = "untrusted comment:";
  private static final Pattern START =
      Pattern.compile("(?m)^[ \\t]*+(" + COMMENT + "|RW[Q-T][A-Za-z0-9+/]{53})");

  // The names of the signature scheme, the key derivation and the checksum.
  private static final String ENCRYPTED = "EdScB2";
  private static final String PLAIN = "Ed\0\0B2";

  // The offsets of the fields that follow. Encryption begins at the key id.
  private static final int SALT = 6;
  private static final int OPERATIONS = 38;
  private static final int MEMORY = 46;
  private static final int ID = 54;
  private static final int SEED = 62;
  private static final int PUBLIC_KEY = 94;
  private static final int CHECKSUM = 126;
  private static final int END = 158;

  private static final int PUBLIC_FILE_BYTES = 42;

  // The highest cost that minisign writes.
  private static final long MAX_OPERATIONS = 1L << 25;
  private static final long MAX_MEMORY = 1L << 30;

  private MinisignKey() {}

  /** Returns true if the text has the base64 that begins an encrypted or a plain secret key. */
  static boolean isIn(byte[] file) {
    return PemBlock.contains(file, "RWRTY0Iy") || PemBlock.contains(file, "RWQAAEIy");
  }

  static boolean recognises(byte[] file) {
    return !PemBlock.contains(file, "-----BEGIN ")
        && START.matcher(new String(file, StandardCharsets.ISO_8859_1)).find();
  }

  /**
   * Returns the key with its key id.
   *
   * @throws CheckFailed {@code import:form}, {@code import:type}, {@code import:encryption}, or as
   *     {@link KeyPassphrase#open}
   */
  static ImportedKey read(byte[] file, Optional<Path> passphrase) throws IOException {
    if (!isIn(file)) {
      ForeignKeys.refuse(file);
    }
    byte[] key = decoded(file);
    try {
      if (key.length == PUBLIC_FILE_BYTES) {
        throw new CheckFailed(
            "import:type",
            "it is a public key: give the secret one, such as ~/.minisign/minisign.key");
      }
      String scheme =
          key.length == END ? new String(key, 0, SALT, StandardCharsets.ISO_8859_1) : "";
      if (scheme.equals(ENCRYPTED)) {
        return KeyPassphrase.open(passphrase, secret -> decrypted(key, secret));
      }
      // 'minisign -G -W' leaves the checksum at zero.
      if (scheme.equals(PLAIN)
          && (hasChecksum(key, checksum(key)) || hasChecksum(key, new byte[END - CHECKSUM]))) {
        return imported(key);
      }
      throw damaged();
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  private static byte[] decoded(byte[] file) {
    List<String> lines =
        new String(file, StandardCharsets.UTF_8)
            .replaceAll("\\h", " ")
            .lines()
            .map(String::strip)
            .filter(line -> !line.startsWith(COMMENT))
            .toList();
    try {
      return Base64.getDecoder().decode(String.join("", lines));
    } catch (IllegalArgumentException notBase64) {
      // The cause would quote a character of the key.
      throw damaged();
    }
  }

  private static Optional<ImportedKey> decrypted(byte[] key, byte[] passphrase) {
    byte[] stream = keyStream(key, passphrase);
    byte[] plain = key.clone();
    try {
      for (int i = 0; i < stream.length; i++) {
        plain[ID + i] ^= stream[i];
      }
      return hasChecksum(plain, checksum(plain)) ? Optional.of(imported(plain)) : Optional.empty();
    } finally {
      Arrays.fill(stream, (byte) 0);
      Arrays.fill(plain, (byte) 0);
    }
  }

  private static byte[] keyStream(byte[] key, byte[] passphrase) {
    long operations = number(key, OPERATIONS);
    long memory = number(key, MEMORY);
    if (operations <= 0 || operations > MAX_OPERATIONS || memory <= 0 || memory > MAX_MEMORY) {
      throw damaged();
    }
    if (!Sodium.isUsable()) {
      throw new CheckFailed("import:encryption", Sodium.MISSING);
    }
    byte[] stream = new byte[END - ID];
    if (!Sodium.scrypt(
        stream, passphrase, Arrays.copyOfRange(key, SALT, OPERATIONS), operations, memory)) {
      throw new CheckFailed(
          "import:encryption",
          "opening it takes libsodium's scrypt and %d MiB of free memory: remove the passphrase from a copy with 'minisign -C -W -s COPY'"
              .formatted(memory >> 20));
    }
    return stream;
  }

  private static byte[] checksum(byte[] key) {
    byte[] sum = new byte[END - CHECKSUM];
    Blake2bDigest digest = new Blake2bDigest(sum.length * Byte.SIZE);
    digest.update(key, 0, "Ed".length());
    digest.update(key, ID, CHECKSUM - ID);
    digest.doFinal(sum, 0);
    return sum;
  }

  private static boolean hasChecksum(byte[] key, byte[] sum) {
    return Arrays.equals(key, CHECKSUM, END, sum, 0, sum.length);
  }

  private static ImportedKey imported(byte[] key) {
    byte[] seed = Arrays.copyOfRange(key, SEED, PUBLIC_KEY);
    try {
      return ImportedKey.ofEd25519(
          seed,
          Optional.of(Octets.of(Arrays.copyOfRange(key, PUBLIC_KEY, CHECKSUM))),
          Optional.of("%016X".formatted(number(key, ID))));
    } finally {
      Arrays.fill(seed, (byte) 0);
    }
  }

  private static long number(byte[] key, int offset) {
    return ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN).getLong(offset);
  }

  private static CheckFailed damaged() {
    return new CheckFailed(
        "import:form",
        "it is damaged, or not exactly one secret key of minisign: take another copy of it");
  }
}
