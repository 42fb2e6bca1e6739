package io.countersign.protocol.engine;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;

/**
 * The header fields that all share files of one vault have in common: scrypt cost, salt and a check
 * value. scrypt yields 48 bytes, 32 for the key and 16 for the check value. The check value reveals
 * nothing about the key and distinguishes a wrong passphrase from a damaged share. Immutable.
 */
final class VaultHeader {
  static final int KEY_BYTES = 32;
  static final int CHECK_BYTES = 16;
  static final int DERIVED_BYTES = KEY_BYTES + CHECK_BYTES;
  static final int SALT_BYTES = 16;

  private static final byte KDF_SCRYPT = 1;

  /** Encoded length: kdf, logN, r, p, salt and check value. */
  static final int BYTES = 4 + SALT_BYTES + CHECK_BYTES;

  private final ScryptCost cost;
  private final byte[] salt;
  private final byte[] check;

  private VaultHeader(ScryptCost cost, byte[] salt, byte[] check) {
    this.cost = cost;
    this.salt = salt;
    this.check = check;
  }

  /** Creates the header of a new vault; {@link #withCheck} adds the check value. */
  static VaultHeader fresh(ScryptCost cost) {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return new VaultHeader(cost, salt, new byte[CHECK_BYTES]);
  }

  VaultHeader withCheck(byte[] derivedCheck) {
    return new VaultHeader(cost, salt, derivedCheck);
  }

  /**
   * @throws ShareFileException.WrongPassphrase if a derivation gave another check value
   */
  void requireCheck(byte[] derivedCheck) {
    if (!MessageDigest.isEqual(check, derivedCheck)) {
      throw new ShareFileException.WrongPassphrase();
    }
  }

  static VaultHeader read(ByteBuffer from) {
    byte kdf = from.get();
    if (kdf != KDF_SCRYPT) {
      throw new ShareFileException.NotReadable(
          "share file names key derivation " + kdf + ", known is 1 (scrypt): update this node");
    }
    int logN = from.get();
    int r = from.get();
    int p = from.get();
    byte[] salt = new byte[SALT_BYTES];
    byte[] check = new byte[CHECK_BYTES];
    from.get(salt).get(check);
    try {
      return new VaultHeader(new ScryptCost(logN, r, p), salt, check);
    } catch (IllegalArgumentException outOfBounds) {
      throw new ShareFileException.NotReadable("share file: " + outOfBounds.getMessage());
    }
  }

  void write(ByteBuffer to) {
    to.put(KDF_SCRYPT).put((byte) cost.logN()).put((byte) cost.r()).put((byte) cost.p());
    to.put(salt).put(check);
  }

  ScryptCost cost() {
    return cost;
  }

  byte[] salt() {
    return salt.clone();
  }

  /** Returns true if both headers belong to the same vault. */
  boolean same(VaultHeader other) {
    return cost.equals(other.cost)
        && MessageDigest.isEqual(salt, other.salt)
        && MessageDigest.isEqual(check, other.check);
  }
}
