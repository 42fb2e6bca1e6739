package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.Message;
import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import org.jspecify.annotations.Nullable;

/** A handle for a ring's key. It holds no key material, and cannot be encoded or serialized. */
final class RingPrivateKey implements PrivateKey, RSAKey {
  private static final long serialVersionUID = 1L;

  private final ToolSigner signer;
  private final ToolKey key;

  RingPrivateKey(ToolSigner signer, ToolKey key) {
    this.signer = signer;
    this.key = key;
  }

  byte[] sign(Message message) throws SignatureException {
    return signer.sign(key, message).toByteArray();
  }

  @Override
  public String getAlgorithm() {
    return "RSA";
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
  public BigInteger getModulus() {
    return key.publicKey().getModulus();
  }

  @Override
  public String toString() {
    return "Countersign key " + key.name();
  }
}
