package io.countersign.deploy.keyfile;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.ScryptParams;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.generators.SCrypt;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.util.DigestFactory;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.DefaultSecretKeySizeProvider;

/**
 * An encrypted PKCS#8 key: PBES2 (RFC 8018) with PBKDF2 or scrypt, as openssl writes it. The key is
 * derived from the passphrase's bytes, because the JCE takes only characters and no empty
 * passphrase.
 *
 * <p>Secrets: passphrase and key; the library's copies of both cannot be wiped.
 */
final class EncryptedKey {
  private static final BigInteger MAX_ITERATIONS = BigInteger.valueOf(10_000_000);

  /** Bound on scrypt's N * r * p: 32 MiB of memory, which is openssl's own limit. */
  private static final BigInteger MAX_SCRYPT_COST = BigInteger.valueOf(1 << 18);

  private static final Map<ASN1ObjectIdentifier, Supplier<Digest>> PRFS =
      Map.of(
          PKCSObjectIdentifiers.id_hmacWithSHA1, DigestFactory::createSHA1,
          PKCSObjectIdentifiers.id_hmacWithSHA224, DigestFactory::createSHA224,
          PKCSObjectIdentifiers.id_hmacWithSHA256, DigestFactory::createSHA256,
          PKCSObjectIdentifiers.id_hmacWithSHA384, DigestFactory::createSHA384,
          PKCSObjectIdentifiers.id_hmacWithSHA512, DigestFactory::createSHA512);

  private final byte[] ciphertext;
  private final AlgorithmIdentifier cipher;
  private final UnaryOperator<byte[]> derivation;

  private EncryptedKey(EncryptedPrivateKeyInfo info) {
    if (!info.getEncryptionAlgorithm().getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)) {
      throw unsupported();
    }
    PBES2Parameters scheme =
        PBES2Parameters.getInstance(info.getEncryptionAlgorithm().getParameters());
    ciphertext = info.getEncryptedData();
    cipher = AlgorithmIdentifier.getInstance(scheme.getEncryptionScheme());
    int bits = DefaultSecretKeySizeProvider.INSTANCE.getKeySize(cipher);
    if (bits <= 0) {
      throw unsupported();
    }
    derivation = derivation(scheme.getKeyDerivationFunc(), bits);
  }

  /**
   * Decrypts an {@code EncryptedPrivateKeyInfo}.
   *
   * @throws CheckFailed {@code import:encryption}, or as {@link KeyPassphrase#open}
   */
  static ASN1Sequence decrypt(ASN1Sequence encrypted, Optional<Path> passphrase)
      throws IOException {
    EncryptedKey key;
    try {
      key = new EncryptedKey(EncryptedPrivateKeyInfo.getInstance(encrypted));
    } catch (RuntimeException malformed) {
      // The library reports malformed parameters with many unchecked types.
      throw unsupported();
    }
    return KeyPassphrase.open(passphrase, key::open);
  }

  private Optional<ASN1Sequence> open(byte[] passphrase) {
    Provider provider = new BouncyCastleProvider();
    String name = cipher.getAlgorithm().getId();
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance(name, provider);
      parameters.init(cipher.getParameters().toASN1Primitive().getEncoded());
      Cipher decryption = Cipher.getInstance(name, provider);
      decryption.init(
          Cipher.DECRYPT_MODE, new SecretKeySpec(derivation.apply(passphrase), name), parameters);
      PrivateKeyInfo key = PrivateKeyInfo.getInstance(decryption.doFinal(ciphertext));
      return Optional.of(ASN1Sequence.getInstance(key.toASN1Primitive()));
    } catch (GeneralSecurityException | IOException | RuntimeException wrong) {
      // A wrong passphrase shows as bad padding, or as bytes that are no key.
      return Optional.empty();
    }
  }

  private static UnaryOperator<byte[]> derivation(KeyDerivationFunc function, int bits) {
    if (function.getAlgorithm().equals(MiscObjectIdentifiers.id_scrypt)) {
      ScryptParams scrypt = ScryptParams.getInstance(function.getParameters());
      BigInteger n = scrypt.getCostParameter();
      BigInteger r = scrypt.getBlockSize();
      BigInteger p = scrypt.getParallelizationParameter();
      if (n.multiply(r).multiply(p).abs().compareTo(MAX_SCRYPT_COST) > 0) {
        throw unsupported();
      }
      return secret ->
          SCrypt.generate(
              secret, scrypt.getSalt(), n.intValue(), r.intValue(), p.intValue(), bits / 8);
    }
    PBKDF2Params pbkdf2 = PBKDF2Params.getInstance(function.getParameters());
    Supplier<Digest> prf = PRFS.get(pbkdf2.getPrf().getAlgorithm());
    if (prf == null || pbkdf2.getIterationCount().abs().compareTo(MAX_ITERATIONS) > 0) {
      throw unsupported();
    }
    return secret -> {
      PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(prf.get());
      generator.init(secret, pbkdf2.getSalt(), pbkdf2.getIterationCount().intValue());
      return ((KeyParameter) generator.generateDerivedParameters(bits)).getKey();
    };
  }

  private static CheckFailed unsupported() {
    return new CheckFailed(
        "import:encryption",
        "it is encrypted in an old or unusual way: convert it with"
            + " 'openssl pkcs8 -topk8 -in KEY -out NEW'");
  }
}
