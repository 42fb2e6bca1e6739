package io.countersign.deploy.keyfile;

import io.countersign.client.FormatException;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.SecretExport;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bouncycastle.bcpg.BCPGKey;
import org.bouncycastle.bcpg.EdSecretBCPGKey;
import org.bouncycastle.bcpg.RSASecretBCPGKey;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.bcpg.SecretKeyPacket;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPSecretKey;
import org.bouncycastle.openpgp.operator.bc.BcPBESecretKeyDecryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.bouncycastle.util.BigIntegers;

/**
 * One key or subkey of an exported OpenPGP key.
 *
 * @param secret empty for a stub, as of a key that is offline or on a smart card
 */
record OpenPgpSecretKey(
    OpenPgpCertificate certificate, OpenPgpCertificate.Key key, Optional<PGPSecretKey> secret) {

  /**
   * Returns the key to import.
   *
   * @param wanted the end of its fingerprint in upper case, or empty for the only one that fits
   */
  static OpenPgpSecretKey choose(byte[] file, String wanted) {
    List<OpenPgpSecretKey> all = all(OpenPgpPackets.secretKeys(file));
    List<OpenPgpSecretKey> usable =
        all.stream()
            .filter(one -> one.obstacle().isEmpty() && one.key.fingerprint().endsWith(wanted))
            .toList();
    // A primary key that only certifies is meant to stay offline, so it must be named.
    List<OpenPgpSecretKey> fitting =
        usable.stream().filter(one -> one.key.signs() || !wanted.isEmpty()).toList();
    if (fitting.size() == 1) {
      return fitting.get(0);
    }
    // Release 0.5.0 took the only RSA key, and its commands must take the same one.
    List<OpenPgpSecretKey> rsa =
        fitting.stream()
            .filter(one -> one.key.material().orElseThrow() instanceof RSAPublicKey)
            .toList();
    if (rsa.size() == 1) {
      return rsa.get(0);
    }
    String problem =
        !usable.isEmpty()
            ? "choose a key, by adding #FINGERPRINT to the file's name"
            : wanted.isEmpty()
                ? "none of its keys can be imported"
                : "it has no key " + wanted + " that can be imported";
    throw new CheckFailed(
        "import:choice",
        all.stream()
            .map(OpenPgpSecretKey::line)
            .collect(Collectors.joining("\n  ", problem + ". It holds:\n  ", "")));
  }

  private static List<OpenPgpSecretKey> all(SecretExport export) {
    if (!export.hasVersion4()) {
      throw new CheckFailed("import:type", "only OpenPGP keys of version 4 can be imported");
    }
    try {
      return export.certificates().stream()
          .flatMap(one ->
              one.keys().stream().map(key -> new OpenPgpSecretKey(one, key, secretOf(key, export))))
          .toList();
    } catch (FormatException e) {
      throw OpenPgpPackets.damaged();
    }
  }

  /** Reads only the secrets of keys that a ring could hold. */
  private static Optional<PGPSecretKey> secretOf(OpenPgpCertificate.Key key, SecretExport export) {
    return key.material().stream()
        .flatMap(any -> export.secretsOf(key).stream())
        .filter(one ->
            !one.isPrivateKeyEmpty()
                && (one.getS2K() == null || one.getS2K().getType() != S2K.GNU_DUMMY_S2K))
        .findFirst();
  }

  private Optional<String> obstacle() {
    if (key.binding().isEmpty()) {
      return Optional.of("has no valid self-signature");
    }
    if (key.revocation().isPresent()) {
      return Optional.of("is revoked");
    }
    if (!key.signs() && !key.isPrimary()) {
      int flags = key.binding().get().getHashedSubPackets().getKeyFlags();
      return Optional.of(
          (flags & KeyFlags.SIGN_DATA) == 0
              ? "is not for signing"
              : "needs 'gpg --edit-key KEY cross-certify' first");
    }
    if (key.material().isEmpty()) {
      return Optional.of("is not RSA, nor Ed25519 as gpg writes it");
    }
    return secret.isEmpty() ? Optional.of("has its secret elsewhere") : Optional.empty();
  }

  String line() {
    return "%s: %s of '%s' from %s, which %s"
        .formatted(
            key.fingerprint(),
            key.isPrimary() ? "primary key" : "subkey",
            certificate.userIds().stream()
                .map(id -> Name.printable(id.text()))
                .findFirst()
                .orElse(""),
            LocalDate.ofInstant(key.created(), ZoneOffset.UTC),
            obstacle().orElse(key.signs() ? "signs" : "only certifies"));
  }

  ImportedKey open(Optional<Path> passphrase) throws IOException {
    BCPGKey own =
        secret.orElseThrow().getS2KUsage() == SecretKeyPacket.USAGE_NONE
            ? opened(new byte[0]).orElseThrow(OpenPgpPackets::damaged)
            : KeyPassphrase.open(passphrase, this::opened);
    PublicKey known = key.material().orElseThrow();
    return own instanceof EdSecretBCPGKey edwards
        ? ed25519(edwards.getX(), known)
        : ImportedKey.of(numbers((RSASecretBCPGKey) own, (RSAPublicKey) known));
  }

  /** Returns the key of a seed, which OpenPGP stores as a number without leading zeros. */
  private static ImportedKey ed25519(BigInteger stored, PublicKey known) {
    if (stored.bitLength() > Scalars.BYTES * Byte.SIZE) {
      throw OpenPgpPackets.damaged();
    }
    byte[] seed = BigIntegers.asUnsignedByteArray(Scalars.BYTES, stored);
    try {
      return ImportedKey.ofEd25519(
          seed, Optional.of(Octets.of(Ed25519Keys.raw(known))), Optional.empty());
    } finally {
      Arrays.fill(seed, (byte) 0);
    }
  }

  private static RSAPrivateCrtKeySpec numbers(RSASecretBCPGKey own, RSAPublicKey known) {
    BigInteger none = BigInteger.ZERO;
    return new RSAPrivateCrtKeySpec(
        known.getModulus(),
        known.getPublicExponent(),
        own.getPrivateExponent(),
        own.getPrimeP(),
        own.getPrimeQ(),
        none,
        none,
        none);
  }

  private Optional<BCPGKey> opened(byte[] passphrase) {
    char[] characters = KeyPassphrase.characters(passphrase);
    try {
      return Optional.of(
          secret
              .orElseThrow()
              .extractPrivateKey(
                  new BcPBESecretKeyDecryptorBuilder(new BcPGPDigestCalculatorProvider())
                      .build(characters))
              .getPrivateKeyDataPacket());
    } catch (PGPException | RuntimeException wrong) {
      return Optional.empty();
    } catch (OutOfMemoryError argon2) {
      throw new CheckFailed(
          "import:encryption", "opening it takes too much memory: export it without a passphrase");
    } finally {
      Arrays.fill(characters, '\0');
    }
  }

  @Override
  public String toString() {
    return key.fingerprint();
  }
}
