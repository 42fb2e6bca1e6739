package io.countersign.protocol.internal.link;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import javax.crypto.Cipher;

/** A {@link LinkKey} of a JCA provider. */
record JcaLinkKey(PublicKey publicKey, PrivateKey privateKey) implements LinkKey {
  @Override
  public byte[] sign(byte[] message) throws GeneralSecurityException {
    Signature signer = Primitives.signature(publicKey);
    signer.initSign(privateKey);
    signer.update(message);
    return signer.sign();
  }

  @Override
  public byte[] unwrap(byte[] block) throws GeneralSecurityException {
    if (publicKey instanceof RSAPublicKey) {
      Cipher cipher = Cipher.getInstance(Primitives.RSA_OAEP);
      cipher.init(Cipher.DECRYPT_MODE, privateKey, Primitives.OAEP_SHA256);
      return cipher.doFinal(block);
    }
    return Primitives.agree(privateKey, block);
  }

  @Override
  public byte[] rawRsa(byte[] block) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("RSA/ECB/NoPadding");
    cipher.init(Cipher.DECRYPT_MODE, privateKey);
    return cipher.doFinal(block);
  }

  @Override
  public String toString() {
    return "LinkKey[redacted]";
  }
}
