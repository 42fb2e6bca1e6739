package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Encryption of key shares at rest (I1). scrypt derives a vault key from a passphrase, and
 * AES-256-GCM encrypts each share under it with the file's header as associated data. A vault is
 * the set of share files under one key.
 */
public final class ShareSealing {
  private ShareSealing() {}

  /**
   * Derives the key of a new vault with a random salt. Runs scrypt once.
   *
   * @param passphrase not empty; the caller closes it
   */
  public static VaultKey newVault(Passphrase passphrase, ScryptCost cost, SecretArithmetic engine) {
    requirePassphrase(passphrase);
    VaultHeader fresh = VaultHeader.fresh(cost);
    List<Passphrase> parts = passphrase.parts();
    try {
      return engine instanceof OpensslEngine openssl
          ? OpensslVaultKey.create(fresh, parts.get(0), openssl)
          : HeapVaultKey.create(fresh, parts.get(0), engine);
    } finally {
      parts.forEach(Passphrase::close);
    }
  }

  /**
   * Derives the key of the vault that a share file belongs to. Runs scrypt once; {@link
   * VaultKey#open} then decrypts any file of that vault.
   *
   * @throws ShareFileException.WrongPassphrase if the passphrase does not match
   * @throws ShareFileException.Damaged if the file's header is corrupt
   * @throws ShareFileException.NotReadable if it is not a share file or has an unknown version
   */
  public static VaultKey vaultOf(byte[] file, Passphrase passphrase, SecretArithmetic engine) {
    return vaultUnderAny(file, passphrase, engine, UnaryOperator.identity());
  }

  /**
   * Derives the key for new shares: that of a file's vault, or of a new vault if the file is still
   * under a former passphrase. It fails as {@link #vaultOf} does.
   */
  public static VaultKey vaultBeside(byte[] file, Passphrase passphrase, SecretArithmetic engine) {
    return vaultUnderAny(
        file,
        passphrase,
        engine,
        former -> {
          former.close();
          return newVault(passphrase, ScryptCost.DEFAULT, engine);
        });
  }

  private static VaultKey vaultUnderAny(
      byte[] file,
      Passphrase passphrase,
      SecretArithmetic engine,
      UnaryOperator<VaultKey> ifFormer) {
    requirePassphrase(passphrase);
    VaultHeader header = ShareFile.parse(file).vault();
    List<Passphrase> parts = passphrase.parts();
    try {
      for (int i = 0; ; i++) {
        try {
          VaultKey key = derive(header, parts.get(i), engine);
          return i == 0 ? key : ifFormer.apply(key);
        } catch (ShareFileException.WrongPassphrase wrong) {
          if (i == parts.size() - 1) {
            throw wrong;
          }
        }
      }
    } finally {
      parts.forEach(Passphrase::close);
    }
  }

  private static VaultKey derive(
      VaultHeader header, Passphrase passphrase, SecretArithmetic engine) {
    return engine instanceof OpensslEngine openssl
        ? OpensslVaultKey.open(header, passphrase, openssl)
        : HeapVaultKey.open(header, passphrase, engine);
  }

  /** Opens one share; see {@link #vaultOf} and {@link VaultKey#open}. */
  public static SecretInteger open(byte[] file, Passphrase passphrase, SecretArithmetic engine) {
    try (VaultKey vault = vaultOf(file, passphrase, engine)) {
      return vault.open(file);
    }
  }

  /**
   * Reads a share file's metadata without authenticating it.
   *
   * @throws ShareFileException.Damaged if the file's header is corrupt
   * @throws ShareFileException.NotReadable if it is not a share file or has an unknown version
   */
  public static ShareLabel labelOf(byte[] file) {
    return ShareFile.parse(file).label();
  }

  private static void requirePassphrase(Passphrase passphrase) {
    if (passphrase.length() == 0) {
      throw new IllegalArgumentException("passphrase must have at least 1 byte, got none");
    }
  }
}
