package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.SignatureException;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A handle for a ring's key. It holds no key material, and cannot be encoded or serialized. */
abstract class RingPrivateKey implements PrivateKey {
  private static final long serialVersionUID = 1L;

  private final ToolSigner signer;
  private final ToolKey key;

  private RingPrivateKey(ToolSigner signer, ToolKey key) {
    this.signer = signer;
    this.key = key;
  }

  static RingPrivateKey of(ToolSigner signer, ToolKey key) {
    return switch (KeyType.of(key.publicKey())) {
      case RSA -> new Rsa(signer, key);
      case ED25519 -> new Edwards(signer, key);
    };
  }

  boolean supports(SignatureAlgorithm algorithm) {
    return KeyType.of(key.publicKey()).algorithms().contains(algorithm);
  }

  byte[] sign(Message message) throws SignatureException {
    return signer.sign(key, message).toByteArray();
  }

  @Override
  public String getAlgorithm() {
    return key.publicKey().getAlgorithm();
  }

  @Override
  public @Nullable String getFormat() {
    return null;
  }

  @Override
  public byte @Nullable [] getEncoded() {
    return null;
  }

  @Override
  public String toString() {
    return "Countersign key " + key.name();
  }

  private static final class Rsa extends RingPrivateKey implements RSAKey {
    private static final long serialVersionUID = 1L;

    Rsa(ToolSigner signer, ToolKey key) {
      super(signer, key);
    }

    /** Returns null, as for any RSA key that is not restricted to PSS. */
    @Override
    public @Nullable AlgorithmParameterSpec getParams() {
      return null;
    }

    @Override
    public BigInteger getModulus() {
      return super.key.rsa().getModulus();
    }
  }

  private static final class Edwards extends RingPrivateKey implements EdECPrivateKey {
    private static final long serialVersionUID = 1L;

    Edwards(ToolSigner signer, ToolKey key) {
      super(signer, key);
    }

    @Override
    public NamedParameterSpec getParams() {
      return NamedParameterSpec.ED25519;
    }

    @Override
    public Optional<byte[]> getBytes() {
      return Optional.empty();
    }
  }
}
