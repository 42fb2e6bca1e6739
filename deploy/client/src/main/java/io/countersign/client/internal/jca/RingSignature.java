package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.MessageBuffer;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import org.jspecify.annotations.Nullable;

/** Hashes a message and has the ring sign it. It does not verify. */
class RingSignature extends SignatureSpi {
  private static final String SIGNS_ONLY =
      "the Countersign provider only signs: verify with another";

  private SignatureAlgorithm algorithm;
  private MessageBuffer buffer;
  private @Nullable RingPrivateKey key;

  /**
   * @param algorithm for PSS, the default until parameters are set
   */
  RingSignature(SignatureAlgorithm algorithm) {
    this.algorithm = algorithm;
    buffer = new MessageBuffer(algorithm);
  }

  /** Returns an algorithm that a ring does not have, and that says so when it is given a key. */
  static RingSignature refusing(String name) {
    return new RingSignature(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256) {
      @Override
      protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
        throw new InvalidKeyException(
            "a ring does not sign %s: have the tool use SHA-256, SHA-384 or SHA-512 (apksigner: a minimum SDK version of 18 or more)"
                .formatted(name));
      }
    };
  }

  @Override
  protected void engineInitSign(PrivateKey privateKey) throws InvalidKeyException {
    if (!(privateKey instanceof RingPrivateKey handle)) {
      throw new InvalidKeyException("the key is not from a key store of type COUNTERSIGN");
    }
    if (!handle.supports(algorithm)) {
      throw new InvalidKeyException(handle + " cannot sign with " + algorithm.label());
    }
    key = handle;
    buffer = new MessageBuffer(algorithm);
  }

  @Override
  protected void engineUpdate(byte b) {
    buffer.update(new byte[] {b}, 0, 1);
  }

  @Override
  protected void engineUpdate(byte[] bytes, int offset, int length) {
    buffer.update(bytes, offset, length);
  }

  @Override
  protected byte[] engineSign() throws SignatureException {
    if (key == null) {
      throw new SignatureException("call initSign first");
    }
    Message message = buffer.finish();
    buffer = new MessageBuffer(algorithm);
    return key.sign(message);
  }

  @Override
  protected void engineSetParameter(@Nullable AlgorithmParameterSpec parameters)
      throws InvalidAlgorithmParameterException {
    if (parameters == null) {
      return;
    }
    if (!algorithm.isPss()) {
      String name =
          switch (KeyType.of(algorithm)) {
            case RSA -> "PKCS#1 v1.5";
            case ED25519 -> "Ed25519";
          };
      throw new InvalidAlgorithmParameterException(name + " takes no parameters");
    }
    if (!buffer.isEmpty()) {
      throw new InvalidAlgorithmParameterException("set the parameters before the first update");
    }
    algorithm = pss(parameters);
    buffer = new MessageBuffer(algorithm);
  }

  private static SignatureAlgorithm pss(AlgorithmParameterSpec parameters)
      throws InvalidAlgorithmParameterException {
    if (parameters instanceof PSSParameterSpec pss
        && pss.getMGFAlgorithm().equalsIgnoreCase("MGF1")
        && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
        && pss.getTrailerField() == PSSParameterSpec.TRAILER_FIELD_BC) {
      for (SignatureAlgorithm candidate : SignatureAlgorithm.values()) {
        if (candidate.isPss()
            && isHashOf(candidate, pss.getDigestAlgorithm())
            && isHashOf(candidate, mask.getDigestAlgorithm())
            && pss.getSaltLength() == candidate.saltLength()) {
          return candidate;
        }
      }
    }
    throw new InvalidAlgorithmParameterException(
        "a ring signs PSS with SHA-256, SHA-384 or SHA-512, MGF1 with the same hash, and a salt as"
            + " long as the hash");
  }

  private static boolean isHashOf(SignatureAlgorithm algorithm, String name) {
    return algorithm.hashAlgorithm().replace("-", "").equalsIgnoreCase(name.replace("-", ""));
  }

  @Override
  protected @Nullable AlgorithmParameters engineGetParameters() {
    if (!algorithm.isPss()) {
      return null;
    }
    String hash = algorithm.hashAlgorithm();
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
      parameters.init(
          new PSSParameterSpec(
              hash,
              "MGF1",
              new MGF1ParameterSpec(hash),
              algorithm.saltLength(),
              PSSParameterSpec.TRAILER_FIELD_BC));
      return parameters;
    } catch (GeneralSecurityException e) {
      throw new ProviderException("this Java cannot encode PSS parameters", e);
    }
  }

  @Override
  protected void engineInitVerify(PublicKey publicKey) throws InvalidKeyException {
    throw new InvalidKeyException(SIGNS_ONLY);
  }

  @Override
  protected boolean engineVerify(byte[] signature) throws SignatureException {
    throw new SignatureException(SIGNS_ONLY);
  }

  @Override
  @SuppressWarnings("deprecation") // Deprecated, but abstract.
  protected void engineSetParameter(String name, Object value) {
    throw new InvalidParameterException("use setParameter(AlgorithmParameterSpec)");
  }

  @Override
  @SuppressWarnings("deprecation") // Deprecated, but abstract.
  protected Object engineGetParameter(String name) {
    throw new InvalidParameterException("use getParameters()");
  }
}
