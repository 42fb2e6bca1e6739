package io.countersign.agent.internal;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.token.TokenUri;
import java.io.IOException;
import java.security.AuthProvider;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.security.auth.login.LoginException;

/**
 * A login to one token through SunPKCS11. A login belongs to the whole process, so keep one session
 * for each token at a time.
 */
final class TokenSession {
  /** Follows the approver's name in the label of the agreement key. No name contains a dot. */
  static final String AGREEMENT = ".agreement";

  /** Only the ECDH result may be read. Each private key has one use. */
  private final AuthProvider provider;

  private final KeyStore store;
  private final Function<Exception, CardException> explain;

  /** Logs in with a PIN in UTF-8. */
  TokenSession(TokenUri uri, long slot, byte[] pin, Function<Exception, CardException> explain) {
    this.explain = explain;
    Provider sun = Security.getProvider("SunPKCS11");
    if (sun == null) {
      throw new CardException("this Java runtime lacks SunPKCS11: install a complete one");
    }
    // SunPKCS11 passes on the low byte of each character.
    char[] bytes = new char[pin.length];
    for (int i = 0; i < pin.length; i++) {
      bytes[i] = (char) (pin[i] & 0xff);
    }
    try {
      provider =
          (AuthProvider)
              sun.configure(
                  """
                  --name = countersign
                  library = "%s"
                  slot = %d
                  attributes(generate, CKO_PRIVATE_KEY, *) = {
                    CKA_TOKEN = true
                    CKA_PRIVATE = true
                    CKA_SENSITIVE = true
                    CKA_EXTRACTABLE = false
                    CKA_DECRYPT = false
                    CKA_UNWRAP = false
                  }
                  attributes(generate, CKO_PRIVATE_KEY, CKK_RSA) = {
                    CKA_SIGN = true
                  }
                  attributes(generate, CKO_PRIVATE_KEY, CKK_EC) = {
                    CKA_SIGN = false
                    CKA_DERIVE = true
                  }
                  attributes(generate, CKO_SECRET_KEY, CKK_GENERIC_SECRET) = {
                    CKA_SENSITIVE = false
                    CKA_EXTRACTABLE = true
                  }
                  """
                      .formatted(uri.modulePath(), slot));
      store = KeyStore.getInstance("PKCS11", provider);
      store.load(null, bytes);
    } catch (GeneralSecurityException
        | IOException
        | ProviderException
        | IllegalArgumentException e) {
      throw explain.apply(e);
    } finally {
      Arrays.fill(bytes, '\0');
    }
  }

  /** Generates both keys on the token. The card exists once its last certificate is stored. */
  void generate(String name) throws GeneralSecurityException {
    CardKeys keys =
        CardKeys.generate(
            KeyPairGenerator.getInstance("RSA", provider),
            KeyPairGenerator.getInstance("EC", provider));
    store(name + AGREEMENT, keys.agreement(), name, keys.signature());
    store(name, keys.signature(), name, keys.signature());
  }

  private void store(String label, KeyPair pair, String issuer, KeyPair issuerPair)
      throws KeyStoreException {
    Certificate[] chain = {
      CardCertificate.issue(label, pair.getPublic(), issuer, issuerPair.getPrivate(), provider())
    };
    store.setKeyEntry(label, pair.getPrivate(), null, chain);
  }

  /** Returns the card, which closes this session. */
  UnlockedCard card(String name) throws GeneralSecurityException {
    CardKeys keys = new CardKeys(pair(name), pair(name + AGREEMENT));
    return new ProviderKeys(keys, provider(), Optional.of(store), explain, this::close).card(name);
  }

  private KeyPair pair(String label) throws GeneralSecurityException {
    if (!(store.getKey(label, null) instanceof PrivateKey key)) {
      throw new KeyStoreException("no private key for " + label);
    }
    return new KeyPair(store.getCertificate(label).getPublicKey(), key);
  }

  List<byte[]> chain(String name) throws GeneralSecurityException {
    return CardCertificate.issuedByOthers(store.getCertificateChain(name));
  }

  private Optional<Provider> provider() {
    return Optional.of(provider);
  }

  CardException failure(Exception cause) {
    return explain.apply(cause);
  }

  void close() {
    try {
      provider.logout();
    } catch (LoginException | ProviderException removed) {
      // Removing a token ends its login.
    }
  }
}
