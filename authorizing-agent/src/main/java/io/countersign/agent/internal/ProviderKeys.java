package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.KeyAgreement;

/**
 * A card's keys in a JCA provider.
 *
 * @param provider empty for the default
 */
record ProviderKeys(
    CardKeys keys,
    Optional<Provider> provider,
    Function<Exception, CardException> explain,
    Runnable logout)
    implements UnlockedCard.PrivateKeys {
  UnlockedCard card(String name) {
    RSAPublicKey userKey = (RSAPublicKey) keys.signature().getPublic();
    return new UnlockedCard(
        new PublicCard(name, userKey, Optional.of(keys.agreement().getPublic())), this);
  }

  @Override
  public byte[] sign(byte[] message) throws GeneralSecurityException {
    Signature signer =
        provider.isPresent()
            ? Signature.getInstance(UnlockedCard.RS256, provider.get())
            : Signature.getInstance(UnlockedCard.RS256);
    signer.initSign(keys.signature().getPrivate());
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
