package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.KeyAgreement;

/**
 * A card's keys in a JCA provider.
 *
 * @param provider empty for the default
 * @param token all keys of the token; empty for a card in memory
 */
record ProviderKeys(
    CardKeys keys,
    Optional<Provider> provider,
    Optional<KeyStore> token,
    Function<Exception, CardException> explain,
    Runnable logout)
    implements UnlockedCard.PrivateKeys {
  UnlockedCard card(String name) {
    RSAPublicKey userKey = (RSAPublicKey) keys.signature().getPublic();
    return new UnlockedCard(
        new PublicCard(name, userKey, Optional.of(keys.agreement().getPublic())), this);
  }

  @Override
  public byte[] signWith(RSAPublicKey certified, byte[] message) throws GeneralSecurityException {
    KeyStore store = token.orElseThrow(CardSigners::missing);
    for (String label : Collections.list(store.aliases())) {
      Certificate shown = store.getCertificate(label);
      if (shown != null
          && Arrays.equals(shown.getPublicKey().getEncoded(), certified.getEncoded())
          && store.getKey(label, null) instanceof PrivateKey key) {
        return sign(key, message);
      }
    }
    throw CardSigners.missing();
  }

  @Override
  public byte[] sign(byte[] message) throws GeneralSecurityException {
    return sign(keys.signature().getPrivate(), message);
  }

  private byte[] sign(PrivateKey key, byte[] message) throws GeneralSecurityException {
    Signature signer =
        provider.isPresent()
            ? Signature.getInstance(UnlockedCard.RS256, provider.get())
            : Signature.getInstance(UnlockedCard.RS256);
    signer.initSign(key);
    signer.update(message);
    return signer.sign();
  }

  @Override
  public byte[] agree(ECPublicKey peer) throws GeneralSecurityException {
    KeyAgreement ecdh =
        provider.isPresent()
            ? KeyAgreement.getInstance("ECDH", provider.get())
            : KeyAgreement.getInstance("ECDH");
    ecdh.init(keys.agreement().getPrivate());
    ecdh.doPhase(peer, true);
    return ecdh.generateSecret();
  }

  @Override
  public CardException failure(Exception cause) {
    return explain.apply(cause);
  }

  @Override
  public void close() {
    logout.run();
  }
}
