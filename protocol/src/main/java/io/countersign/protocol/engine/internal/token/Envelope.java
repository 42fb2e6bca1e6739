package io.countersign.protocol.engine.internal.token;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.OAEPParameterSpec;
import javax.crypto.spec.PSource;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes and parses a secret file that a PKCS#11 token protects. The content is encrypted with
 * AES-256-GCM under a random wrapping key, and that key with RSA-OAEP to the token's key. See
 * docs/reference/formats.md.
 */
final class Envelope {
  static final int KEY_BYTES = 32;

  /** The zero byte keeps a passphrase that begins with these letters from matching. */
  private static final byte[] MAGIC = {'C', 'S', 'T', 'K', 0};

  static final int MAGIC_BYTES = MAGIC.length;

  private static final byte VERSION = 1;
  private static final int FLAGS_AT = MAGIC_BYTES + 1;
  private static final int ID_AT = FLAGS_AT + 1;
  private static final int LENGTH_AT = ID_AT + TokenKey.ID_BYTES;
  private static final int WRAPPED_AT = LENGTH_AT + Short.BYTES;
  private static final int WITH_SHA1 = 1;
  private static final int KEPT = 2;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int CHECKSUM_BYTES = Integer.BYTES;

  private final byte[] bytes;
  private final int nonceAt;

  /** Parses a file. The checksum keeps a damaged file from being blamed on the token. */
  Envelope(byte[] bytes) throws IOException {
    if (bytes.length > MAGIC_BYTES && bytes[MAGIC_BYTES] > VERSION) {
      throw new IOException("a newer release encrypted it: upgrade Countersign");
    }
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    if (bytes.length < WRAPPED_AT
        || fields.getInt(bytes.length - CHECKSUM_BYTES) != checksum(bytes)) {
      throw damaged();
    }
    this.bytes = bytes;
    this.nonceAt = WRAPPED_AT + fields.getChar(LENGTH_AT);
    if (nonceAt + NONCE_BYTES + TAG_BYTES + CHECKSUM_BYTES > bytes.length) {
      throw damaged();
    }
  }

  static boolean begins(ByteBuffer content) {
    return content.limit() >= MAGIC_BYTES
        && content.slice(0, MAGIC_BYTES).equals(ByteBuffer.wrap(MAGIC));
  }

  static byte[] random(int length) {
    byte[] drawn = new byte[length];
    new SecureRandom().nextBytes(drawn);
    return drawn;
  }

  /** Returns an envelope without content, which tests a token and reveals no secret. */
  static Envelope probe(TokenKey to) throws IOException {
    byte[] key = random(KEY_BYTES);
    return new Envelope(seal(header(to, key, /* kept= */ false), key, new byte[0]));
  }

  /**
   * Returns the header of all files under one wrapping key.
   *
   * @param kept true if a process may keep the wrapping key
   */
  static byte[] header(TokenKey to, byte[] key, boolean kept) throws IOException {
    byte[] wrapped;
    try {
      Cipher rsa = Cipher.getInstance("RSA/ECB/OAEPPadding");
      rsa.init(
          Cipher.ENCRYPT_MODE,
          KeyFactory.getInstance("RSA")
              .generatePublic(new X509EncodedKeySpec(HexFormat.of().parseHex(to.publicKey()))),
          new OAEPParameterSpec(
              to.hash(), "MGF1", new MGF1ParameterSpec(to.hash()), PSource.PSpecified.DEFAULT));
      wrapped = rsa.doFinal(key);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "the token's public key is damaged: repeat 'countersign node protect'", e);
    }
    return ByteBuffer.allocate(WRAPPED_AT + wrapped.length)
        .put(MAGIC)
        .put(VERSION)
        .put((byte) ((to.hash().equals(TokenKey.SHA1) ? WITH_SHA1 : 0) | (kept ? KEPT : 0)))
        .put(HexFormat.of().parseHex(to.id()))
        .putShort((short) wrapped.length)
        .put(wrapped)
        .array();
  }

  byte[] header() {
    return Arrays.copyOf(bytes, nonceAt);
  }

  static byte[] seal(byte[] header, byte[] key, byte[] secret) {
    byte[] nonce = random(NONCE_BYTES);
    ByteBuffer file =
        ByteBuffer.allocate(
            header.length + NONCE_BYTES + secret.length + TAG_BYTES + CHECKSUM_BYTES);
    try {
      file.put(header).put(nonce).put(gcm(Cipher.ENCRYPT_MODE, key, nonce, header).doFinal(secret));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
    return file.putInt(checksum(file.array())).array();
  }

  /** Returns the content, which the caller wipes. */
  byte[] open(byte[] key) throws IOException {
    int start = nonceAt + NONCE_BYTES;
    try {
      return gcm(Cipher.DECRYPT_MODE, key, Arrays.copyOfRange(bytes, nonceAt, start), header())
          .doFinal(bytes, start, bytes.length - CHECKSUM_BYTES - start);
    } catch (GeneralSecurityException e) {
      throw damaged();
    }
  }

  private static Cipher gcm(int mode, byte[] key, byte[] nonce, byte[] header)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
    cipher.updateAAD(header);
    return cipher;
  }

  private static int checksum(byte[] file) {
    CRC32 crc = new CRC32();
    crc.update(file, 0, file.length - CHECKSUM_BYTES);
    return (int) crc.getValue();
  }

  private static IOException damaged() {
    return new IOException("the encrypted file is damaged: restore the node from a backup");
  }

  byte[] encoded() {
    return bytes.clone();
  }

  byte[] wrappedKey() {
    return Arrays.copyOfRange(bytes, WRAPPED_AT, nonceAt);
  }

  String keyId() {
    return HexFormat.of().formatHex(bytes, ID_AT, LENGTH_AT);
  }

  boolean usesSha1() {
    return (bytes[FLAGS_AT] & WITH_SHA1) != 0;
  }

  boolean mayKeepKey() {
    return (bytes[FLAGS_AT] & KEPT) != 0;
  }
}
