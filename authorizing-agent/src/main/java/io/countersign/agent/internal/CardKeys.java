package io.countersign.agent.internal;

import io.countersign.protocol.engine.RsaKeys;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/** A card's RSA signature key and P-256 agreement key. A token's private keys are only handles. */
record CardKeys(KeyPair signature, KeyPair agreement) {
  /** Generates the keys in memory. */
  static CardKeys generate() {
    try {
      return new CardKeys(
          RsaKeys.generate(CardLocation.KEY_BITS),
          agreementKey(KeyPairGenerator.getInstance("EC")));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot generate a card's keys", e);
    }
  }

  static CardKeys generate(KeyPairGenerator rsa, KeyPairGenerator ec)
      throws GeneralSecurityException {
    rsa.initialize(CardLocation.KEY_BITS);
    return new CardKeys(rsa.generateKeyPair(), agreementKey(ec));
  }

  static KeyPair agreementKey(KeyPairGenerator ec) throws GeneralSecurityException {
    ec.initialize(new ECGenParameterSpec("secp256r1"));
    return ec.generateKeyPair();
  }

  @Override
  public String toString() {
    return "CardKeys[redacted]";
  }
}
