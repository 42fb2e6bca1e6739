package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The binary format of a share file, {@code CSSH} version 1. Numbers are big-endian:
 *
 * <pre>
 *   magic "CSSH" | version 1 | kdf 1 | log2(N) | r | p | salt (16) | check value (16) | nonce (12)
 *   | key id (32) | device serial (16) | row (2) | bits (4) | length of family (1) | family
 *   | first 8 bytes of SHA-256 of all the above   (distinguishes damage from a wrong passphrase)
 *   | AES-256-GCM ciphertext (ceil(bits/8)) | tag (16)
 * </pre>
 *
 * Everything before the ciphertext is the associated data. Immutable; holds no secret.
 */
final class ShareFile {
  static final int NONCE_BYTES = 12;
  static final int TAG_BYTES = 16;

  private static final byte[] MAGIC = "CSSH".getBytes(StandardCharsets.US_ASCII);
  private static final byte VERSION = 1;
  private static final int DIGEST_BYTES = 8;
  private static final int KEY_ID_BYTES = 32;
  private static final int SERIAL_BYTES = 16;

  /** Length of the header without the family name and the digest. */
  private static final int FIXED_BYTES =
      4 + 1 + VaultHeader.BYTES + NONCE_BYTES + KEY_ID_BYTES + SERIAL_BYTES + 2 + 4 + 1;

  private final VaultHeader vault;
  private final ShareLabel label;
  private final byte[] nonce;
  private final byte[] header;
  private final byte[] sealed;

  private ShareFile(
      VaultHeader vault, ShareLabel label, byte[] nonce, byte[] header, byte[] sealed) {
    this.vault = vault;
    this.label = label;
    this.nonce = nonce;
    this.header = header;
    this.sealed = sealed;
  }

  /** Creates a header with a random nonce and no ciphertext yet. */
  static ShareFile fresh(VaultHeader vault, ShareLabel label) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    byte[] family = label.family().getBytes(StandardCharsets.US_ASCII);
    ByteBuffer header = ByteBuffer.allocate(FIXED_BYTES + family.length + DIGEST_BYTES);
    header.put(MAGIC).put(VERSION);
    vault.write(header);
    header.put(nonce);
    header.put(HexFormat.of().parseHex(label.keyId()));
    header.put(HexFormat.of().parseHex(label.deviceSerial()));
    header.putShort((short) label.row()).putInt(label.bits());
    header.put((byte) family.length).put(family);
    header.put(digest(header.array(), header.position()));
    return new ShareFile(vault, label, nonce, header.array(), new byte[0]);
  }

  /** Returns the whole file: this header followed by ciphertext and tag. */
  byte[] with(byte[] ciphertextAndTag) {
    return ByteBuffer.allocate(header.length + ciphertextAndTag.length)
        .put(header)
        .put(ciphertextAndTag)
        .array();
  }

  /**
   * Parses a file without authenticating it.
   *
   * @throws ShareFileException.NotReadable if it is not a share file or has an unknown version
   * @throws ShareFileException.Damaged if the header or the length is corrupt
   */
  static ShareFile parse(byte[] file) {
    if (file.length < MAGIC.length + 1 || !Arrays.equals(file, 0, 4, MAGIC, 0, 4)) {
      throw new ShareFileException.NotReadable(
          "not a share file: wanted it to begin with CSSH, got " + file.length + " other bytes");
    }
    if (file[MAGIC.length] != VERSION) {
      throw new ShareFileException.NotReadable(
          "share file has version " + file[MAGIC.length] + ", known is 1: update this node");
    }
    int headerBytes = headerBytes(file);
    int digestAt = headerBytes - DIGEST_BYTES;
    if (!MessageDigest.isEqual(
        digest(file, digestAt), Arrays.copyOfRange(file, digestAt, headerBytes))) {
      throw new ShareFileException.Damaged("share file", "its header does not match its digest");
    }
    return parsed(file, headerBytes);
  }

  private static int headerBytes(byte[] file) {
    int bytes =
        file.length < FIXED_BYTES ? FIXED_BYTES : FIXED_BYTES + (file[FIXED_BYTES - 1] & 0xff);
    bytes += DIGEST_BYTES;
    if (file.length < bytes + TAG_BYTES) {
      throw new ShareFileException.Damaged(
          "share file", "it has " + file.length + " bytes, wanted at least " + (bytes + TAG_BYTES));
    }
    return bytes;
  }

  private static ShareFile parsed(byte[] file, int headerBytes) {
    ByteBuffer from = ByteBuffer.wrap(file).position(MAGIC.length + 1);
    VaultHeader vault = VaultHeader.read(from);
    byte[] nonce = bytes(from, NONCE_BYTES);
    String keyId = HexFormat.of().formatHex(bytes(from, KEY_ID_BYTES));
    String serial = HexFormat.of().formatHex(bytes(from, SERIAL_BYTES));
    int row = from.getShort() & 0xffff;
    int bits = from.getInt();
    String family = new String(bytes(from, from.get() & 0xff), StandardCharsets.US_ASCII);
    ShareLabel label;
    try {
      label = new ShareLabel(keyId, serial, family, row, bits);
    } catch (IllegalArgumentException malformed) {
      throw new ShareFileException.NotReadable("share file: " + malformed.getMessage());
    }
    byte[] header = Arrays.copyOf(file, headerBytes);
    byte[] sealed = Arrays.copyOfRange(file, headerBytes, file.length);
    ShareFile parsed = new ShareFile(vault, label, nonce, header, sealed);
    int wanted = label.bytes() + TAG_BYTES;
    if (sealed.length != wanted) {
      throw parsed.damaged("it has " + sealed.length + " encrypted bytes, wanted " + wanted);
    }
    return parsed;
  }

  private static byte[] bytes(ByteBuffer from, int count) {
    byte[] bytes = new byte[count];
    from.get(bytes);
    return bytes;
  }

  private static byte[] digest(byte[] bytes, int length) {
    return Arrays.copyOf(Digests.sha256(Arrays.copyOf(bytes, length)), DIGEST_BYTES);
  }

  ShareFileException.Damaged damaged(String how) {
    return new ShareFileException.Damaged(
        "share of row " + label.row() + " (" + label.family() + ") of key " + label.keyId(), how);
  }

  /**
   * @throws ShareFileException.NotReadable if the file was sealed under another vault's key
   */
  void requireVault(VaultHeader wanted) {
    if (!vault.same(wanted)) {
      throw new ShareFileException.NotReadable(
          "share of row "
              + label.row()
              + " of key "
              + label.keyId()
              + " belongs to another vault: open it with that vault's passphrase");
    }
  }

  VaultHeader vault() {
    return vault;
  }

  ShareLabel label() {
    return label;
  }

  byte[] nonce() {
    return nonce.clone();
  }

  /** Returns the header, which is everything before the ciphertext. */
  byte[] associatedData() {
    return header.clone();
  }

  byte[] ciphertext() {
    return Arrays.copyOf(sealed, sealed.length - TAG_BYTES);
  }

  byte[] tag() {
    return Arrays.copyOfRange(sealed, sealed.length - TAG_BYTES, sealed.length);
  }

  byte[] ciphertextAndTag() {
    return sealed.clone();
  }
}
