package io.countersign.deploy.keyfile;

import static io.countersign.deploy.keyfile.PemBlock.damaged;

import io.countersign.deploy.keyfile.internal.KeyLocation;
import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.internal.io.FileTooLongException;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;

/**
 * Reads an RSA or Ed25519 private key from a file in any common format.
 *
 * <p>Handles the whole private key (see the package comment), and is not constant-time.
 */
public final class RsaKeyFile {
  private static final int RSA_NUMBERS = 9;
  private static final int MULTI_PRIME = 1;
  private static final int PKCS12_VERSION = 3;

  private RsaKeyFile() {}

  /**
   * Reads and validates a key.
   *
   * @param file may be followed by {@code #FINGERPRINT}, to choose among OpenPGP keys
   * @param passphrase a file whose first line is the passphrase; read only for an encrypted key
   * @throws CheckFailed {@code import:form}, {@code import:type}, {@code import:choice}, {@code
   *     import:multi-prime}, {@code import:encryption}, {@code import:passphrase}, {@code
   *     import:passphrase-missing}, or as {@link ImportedKey#of}
   * @throws IOException if a file cannot be read or is longer than 65536 bytes
   */
  public static ImportedKey read(Path file, Optional<Path> passphrase) throws IOException {
    KeyLocation location = KeyLocation.of(file);
    byte[] bytes = content(location.file());
    try {
      refuseSeveral(bytes);
      if (OpenPgpPackets.recognises(bytes) || !location.fingerprint().isEmpty()) {
        return OpenPgpSecretKey.choose(bytes, location.fingerprint()).open(passphrase);
      }
      if (MinisignKey.recognises(bytes)) {
        return MinisignKey.read(bytes, passphrase);
      }
      byte[] der = PemBlock.der(bytes);
      try {
        return OpenSshKey.isOne(der)
            ? info(OpenSshKey.read(der, passphrase))
            : parse(sequence(der), passphrase);
      } finally {
        Arrays.fill(der, (byte) 0);
      }
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /** Refuses joined key files. The readers of OpenPGP and minisign count their own keys. */
  private static void refuseSeveral(byte[] file) {
    int keys =
        PemBlock.privateKeys(file)
            + (PemBlock.contains(file, "-----BEGIN PGP PRIVATE KEY") ? 1 : 0)
            + (MinisignKey.isIn(file) ? 1 : 0);
    if (keys > 1) {
      throw new CheckFailed(
          "import:type",
          "it holds several private keys: put the one to import into a file of its own");
    }
  }

  /** Returns true for a file of OpenPGP, whatever it holds. */
  public static boolean isOpenPgp(Path file) throws IOException {
    byte[] bytes = content(KeyLocation.of(file).file());
    try {
      return OpenPgpPackets.recognises(bytes);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  /** Returns the public side of the key that {@link #read} takes, if the file is one of OpenPGP. */
  public static Optional<OpenPgpIdentity> identity(Path file) throws IOException {
    KeyLocation location = KeyLocation.of(file);
    byte[] bytes = content(location.file());
    try {
      return Optional.of(bytes)
          .filter(OpenPgpPackets::recognises)
          .map(own -> OpenPgpSecretKey.choose(own, location.fingerprint()))
          .map(one ->
              new OpenPgpIdentity(Octets.of(one.certificate().encoded()), one.key().fingerprint()));
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  private static byte[] content(Path file) throws IOException {
    try {
      return ForeignKeys.unwrapped(SecretFile.readText(file));
    } catch (IOException e) {
      if (e instanceof FileTooLongException) {
        throw new IOException(
            e.getMessage()
                + ". For an OpenPGP key, give the output of 'gpg --export-options export-minimal,no-export-attributes --export-secret-keys KEY'",
            e);
      }
      throw e;
    }
  }

  /** Parses the key, telling the formats apart by the ASN.1 types of their first two elements. */
  private static ImportedKey parse(ASN1Sequence key, Optional<Path> passphrase) throws IOException {
    ASN1Encodable first = element(key, 0);
    ASN1Encodable second = element(key, 1);
    if (first instanceof ASN1Sequence && second instanceof ASN1OctetString) {
      return info(EncryptedKey.decrypt(key, passphrase));
    }
    if (first instanceof ASN1Sequence && second instanceof ASN1BitString) {
      throw new CheckFailed("import:type", "it is a public key: give the file of the private key");
    }
    if (first instanceof ASN1Integer version
        && version.hasValue(PKCS12_VERSION)
        && second instanceof ASN1Sequence) {
      return info(Pkcs12Key.read(key, passphrase));
    }
    if (first instanceof ASN1Integer && second instanceof ASN1Sequence) {
      return info(key);
    }
    if (first instanceof ASN1Integer && second instanceof ASN1Integer && key.size() >= 9) {
      return ImportedKey.of(rsa(key));
    }
    throw new CheckFailed(
        "import:type", "it holds something other than an RSA or Ed25519 private key");
  }

  private static ImportedKey info(ASN1Sequence pkcs8) throws IOException {
    PrivateKeyInfo info;
    try {
      info = PrivateKeyInfo.getInstance(pkcs8);
    } catch (IllegalArgumentException | ClassCastException e) {
      // The library casts the fields after the key. The cause is dropped because it could quote key
      // bytes.
      throw damaged();
    }
    if (info.getPrivateKeyAlgorithm().getAlgorithm().equals(Certificates.ED25519.getAlgorithm())) {
      return ed25519(info);
    }
    if (!info.getPrivateKeyAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
      throw new CheckFailed(
          "import:type",
          "it is not an ordinary RSA key, its algorithm is "
              + info.getPrivateKeyAlgorithm().getAlgorithm()
              + ": only rsaEncryption and Ed25519 keys can be imported");
    }
    byte[] inner = info.getPrivateKey().getOctets();
    try {
      return ImportedKey.of(rsa(sequence(inner)));
    } finally {
      Arrays.fill(inner, (byte) 0);
    }
  }

  /** Reads the form of RFC 8410, in which the public key is optional. */
  private static ImportedKey ed25519(PrivateKeyInfo info) {
    byte[] inner = info.getPrivateKey().getOctets();
    if (inner.length < 2 || inner[0] != BERTags.OCTET_STRING || inner[1] != inner.length - 2) {
      throw damaged();
    }
    byte[] seed = Arrays.copyOfRange(inner, 2, inner.length);
    try {
      return ImportedKey.ofEd25519(
          seed,
          Optional.ofNullable(info.getPublicKeyData()).map(bits -> Octets.of(bits.getBytes())),
          Optional.empty());
    } finally {
      Arrays.fill(inner, (byte) 0);
      Arrays.fill(seed, (byte) 0);
    }
  }

  private static RSAPrivateCrtKeySpec rsa(ASN1Sequence pkcs1) {
    if (element(pkcs1, 0) instanceof ASN1Integer version && version.hasValue(MULTI_PRIME)) {
      throw new CheckFailed(
          "import:multi-prime",
          "it has more than two primes: import a key with two, or let the ring generate one");
    }
    if (pkcs1.size() != RSA_NUMBERS
        || !Arrays.stream(pkcs1.toArray()).allMatch(ASN1Integer.class::isInstance)) {
      throw damaged();
    }
    try {
      RSAPrivateKey key = RSAPrivateKey.getInstance(pkcs1);
      return new RSAPrivateCrtKeySpec(
          key.getModulus(),
          key.getPublicExponent(),
          key.getPrivateExponent(),
          key.getPrime1(),
          key.getPrime2(),
          key.getExponent1(),
          key.getExponent2(),
          key.getCoefficient());
    } catch (IllegalArgumentException e) {
      throw damaged();
    }
  }

  /** Parses the bytes as exactly one ASN.1 sequence. */
  static ASN1Sequence sequence(byte[] der) {
    try {
      if (ASN1Primitive.fromByteArray(der) instanceof ASN1Sequence sequence) {
        return sequence;
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw damaged();
    }
    throw damaged();
  }

  private static ASN1Encodable element(ASN1Sequence of, int index) {
    return index < of.size() ? of.getObjectAt(index) : new ASN1Integer(BigInteger.ZERO);
  }
}
