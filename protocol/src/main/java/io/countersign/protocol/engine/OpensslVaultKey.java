package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretInteger;

/**
 * A vault key in libcrypto's secure memory. Shares are decrypted straight into that memory (I1).
 */
final class OpensslVaultKey implements VaultKey {
  /** Memory limit for scrypt, above anything that {@link ScryptCost} allows. */
  private static final long SCRYPT_MEMORY_MAX = 512L << 20;

  private final OpensslEngine engine;
  private final VaultHeader header;
  private final SecureBuffer derived;
  private boolean closed;

  /** Takes ownership of the derived bytes. */
  private OpensslVaultKey(OpensslEngine engine, VaultHeader header, SecureBuffer derived) {
    this.engine = engine;
    this.header = header;
    this.derived = derived;
  }

  static OpensslVaultKey create(VaultHeader fresh, Passphrase passphrase, OpensslEngine engine) {
    SecureBuffer derived = derive(fresh, passphrase);
    return new OpensslVaultKey(engine, fresh.withCheck(check(derived)), derived);
  }

  static OpensslVaultKey open(VaultHeader header, Passphrase passphrase, OpensslEngine engine) {
    SecureBuffer derived = derive(header, passphrase);
    try {
      header.requireCheck(check(derived));
    } catch (ShareFileException.WrongPassphrase wrong) {
      derived.close();
      throw wrong;
    }
    return new OpensslVaultKey(engine, header, derived);
  }

  private static SecureBuffer derive(VaultHeader header, Passphrase passphrase) {
    ScryptCost cost = header.cost();
    byte[] salt = header.salt();
    SecureBuffer derived = new SecureBuffer(VaultHeader.DERIVED_BYTES);
    try {
      Libcrypto.check(
          LibcryptoCiphers.EVP_PBE_scrypt(
              passphrase.address(),
              passphrase.length(),
              salt,
              salt.length,
              cost.n(),
              cost.r(),
              cost.p(),
              SCRYPT_MEMORY_MAX,
              derived.address(),
              derived.length()),
          "EVP_PBE_scrypt");
      return derived;
    } catch (IllegalStateException failed) {
      derived.close();
      throw failed;
    }
  }

  private static byte[] check(SecureBuffer derived) {
    return derived.publicBytes(VaultHeader.KEY_BYTES, VaultHeader.CHECK_BYTES);
  }

  @Override
  public synchronized byte[] seal(ShareLabel label, byte[] share) {
    try (SecureBuffer secret = SecureBuffer.wiping(label.fixedLength(share))) {
      return sealed(label, secret);
    }
  }

  @Override
  public synchronized byte[] seal(ShareLabel label, SecretInteger share) {
    if (!(share instanceof OpensslSecret secure)) {
      throw Operands.foreign(engine.name());
    }
    Operands.checkSameBits(share, label.bits());
    try (SecureBuffer secret = secure.bytes()) {
      return sealed(label, secret);
    }
  }

  private byte[] sealed(ShareLabel label, SecureBuffer secret) {
    ShareFile file = ShareFile.fresh(header, label);
    try (NativeGcm gcm = new NativeGcm(key(), file.nonce())) {
      return file.with(gcm.seal(file.associatedData(), secret));
    }
  }

  @Override
  public synchronized SecretInteger open(byte[] bytes) {
    ShareFile file = ShareFile.parse(bytes);
    file.requireVault(header);
    try (SecureBuffer share = new SecureBuffer(file.label().bytes());
        NativeGcm gcm = new NativeGcm(key(), file.nonce())) {
      if (!gcm.open(file.associatedData(), file.ciphertext(), file.tag(), share)) {
        throw file.damaged("its authentication tag does not match");
      }
      return engine.take(share, file.label().bits());
    }
  }

  private long key() {
    if (closed) {
      throw new IllegalStateException("vault key was closed");
    }
    return derived.address();
  }

  @Override
  public synchronized void close() {
    closed = true;
    derived.close();
  }

  @Override
  public String toString() {
    return "VaultKey[redacted]";
  }
}
