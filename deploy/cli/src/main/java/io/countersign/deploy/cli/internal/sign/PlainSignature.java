package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.X509ObjectIdentifiers;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.generators.MGF1BytesGenerator;
import org.bouncycastle.crypto.params.MGFParameters;
import org.bouncycastle.jcajce.provider.util.DigestFactory;
import org.bouncycastle.util.BigIntegers;

/**
 * Verifier for an RSA signature (RFC 8017) from any signer: PKCS#1 v1.5, or PSS with any salt
 * length. The encoded message only suggests the parameters; the JDK's verifier decides.
 */
final class PlainSignature {
  private static final Map<String, ASN1ObjectIdentifier> HASHES =
      Map.of(
          "SHA-224", NISTObjectIdentifiers.id_sha224,
          "SHA-256", NISTObjectIdentifiers.id_sha256,
          "SHA-384", NISTObjectIdentifiers.id_sha384,
          "SHA-512", NISTObjectIdentifiers.id_sha512,
          "SHA-512/256", NISTObjectIdentifiers.id_sha512_256,
          "SHA3-256", NISTObjectIdentifiers.id_sha3_256,
          "SHA3-384", NISTObjectIdentifiers.id_sha3_384,
          "SHA3-512", NISTObjectIdentifiers.id_sha3_512);

  private static final Map<String, ASN1ObjectIdentifier> BROKEN_HASHES =
      Map.of("SHA-1", X509ObjectIdentifiers.id_SHA1, "MD5", PKCSObjectIdentifiers.md5);

  private static final String PKCS1_PADDING = "01ffffffffffffffff";
  private static final byte PSS_TRAILER = (byte) 0xbc;

  private final RSAPublicKey key;
  private final byte[] signature;
  private final int bits;
  private final byte[] encoded;

  private record Candidate(String label, Signature verifier) {}

  PlainSignature(RSAPublicKey key, byte[] signature) {
    this.key = key;
    this.signature = signature.clone();
    this.bits = key.getModulus().bitLength() - 1;
    BigInteger message =
        new BigInteger(1, signature).modPow(key.getPublicExponent(), key.getModulus());
    int length = (Math.max(bits, message.bitLength()) + 7) / 8;
    this.encoded = BigIntegers.asUnsignedByteArray(length, message);
  }

  /** Returns the algorithm's name if this is a valid signature of the document. */
  Optional<String> verify(InputStream document) throws IOException {
    try {
      List<Candidate> candidates = candidates();
      byte[] chunk = new byte[64 * 1024];
      for (int read = document.read(chunk); read >= 0; read = document.read(chunk)) {
        for (Candidate candidate : candidates) {
          candidate.verifier().update(chunk, 0, read);
        }
      }
      return candidates.stream().filter(this::holds).map(Candidate::label).findFirst();
    } catch (GeneralSecurityException e) {
      throw new CommandFailure(ExitCode.LOCAL, "this key cannot be used: " + e.getMessage());
    }
  }

  /**
   * Returns the hash function if this key made the signature with one that has known collisions.
   */
  Optional<String> brokenHash() throws IOException {
    for (Map.Entry<String, ASN1ObjectIdentifier> hash : BROKEN_HASHES.entrySet()) {
      if (isPkcs1With(hash.getValue())) {
        return Optional.of(hash.getKey());
      }
    }
    return Optional.empty();
  }

  private boolean holds(Candidate candidate) {
    try {
      return candidate.verifier().verify(signature);
    } catch (SignatureException malformed) {
      return false;
    }
  }

  private List<Candidate> candidates() throws GeneralSecurityException, IOException {
    List<Candidate> candidates = new ArrayList<>();
    for (Map.Entry<String, ASN1ObjectIdentifier> entry : HASHES.entrySet()) {
      String hash = entry.getKey();
      String name = hash.replace("SHA-", "SHA");
      if (isPkcs1With(entry.getValue())) {
        Signature verifier = Signature.getInstance(name + "withRSA");
        verifier.initVerify(key);
        candidates.add(new Candidate("RSASSA-PKCS1-v1_5-" + name, verifier));
      }
      for (String mask : new LinkedHashSet<>(List.of(hash, "SHA-256", "SHA-1"))) {
        int length = DigestFactory.getDigest(entry.getValue().getId()).getDigestSize();
        int salt = saltLength(length, mask);
        if (salt >= 0) {
          Signature verifier = Signature.getInstance("RSASSA-PSS");
          verifier.setParameter(
              new PSSParameterSpec(hash, "MGF1", new MGF1ParameterSpec(mask), salt, 1));
          verifier.initVerify(key);
          candidates.add(new Candidate("RSASSA-PSS-" + name, verifier));
        }
      }
    }
    return candidates;
  }

  private boolean isPkcs1With(ASN1ObjectIdentifier hash) throws IOException {
    String digits = HexFormat.of().formatHex(encoded).replaceFirst("^00", "");
    return digits.startsWith(PKCS1_PADDING)
        && digits.contains(HexFormat.of().formatHex(hash.getEncoded()));
  }

  /**
   * Returns the salt's length if the message unmasks as EMSA-PSS with these functions, otherwise
   * -1.
   */
  private int saltLength(int hashLength, String maskHash) {
    int length = encoded.length - hashLength - 1;
    if (length < 1 || encoded[encoded.length - 1] != PSS_TRAILER) {
      return -1;
    }
    Digest digest =
        DigestFactory.getDigest(
            HASHES.getOrDefault(maskHash, X509ObjectIdentifiers.id_SHA1).getId());
    MGF1BytesGenerator mgf1 = new MGF1BytesGenerator(digest);
    mgf1.init(new MGFParameters(Arrays.copyOfRange(encoded, length, length + hashLength)));
    byte[] mask = new byte[length];
    mgf1.generateBytes(mask, 0, length);
    mask[0] &= (byte) (0xff >>> (8 * encoded.length - bits));
    int first = Arrays.mismatch(mask, 0, length, encoded, 0, length);
    return first >= 0 && (mask[first] ^ encoded[first]) == 1 ? length - first - 1 : -1;
  }
}
