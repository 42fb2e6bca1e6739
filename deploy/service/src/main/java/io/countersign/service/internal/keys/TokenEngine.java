package io.countersign.service.internal.keys;

import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.AuthProvider;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.Provider;
import java.security.ProviderException;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/**
 * A PKCS#11 token through SunPKCS11. Its key-encrypting key is generated in the token at the first
 * login. Loaded keys are session objects that are sensitive and not extractable.
 */
final class TokenEngine extends Engine {
  private static final String KEK = "countersign-kek";

  /** Excludes what SunPKCS11's configuration would interpret inside quotation marks. */
  static final Pattern PLAIN_PATH = Pattern.compile("/[^\"\\\\$\\p{Cc}]+");

  /** Only the result of ECDH, which is a generated generic secret, may be read. */
  private record Login(AuthProvider provider, Key kek) {}

  private final Path library;
  private final String token;
  private final Path pinFile;
  private volatile @Nullable Login login;
  private boolean pinRefused;

  TokenEngine(String name, Path library, String token, Path pinFile) {
    super(name, "pkcs11");
    this.library = library;
    this.token = token;
    this.pinFile = pinFile;
  }

  private synchronized Login login() throws GeneralSecurityException {
    Login present = login;
    if (present != null) {
      return present;
    }
    if (pinRefused) {
      throw wrongPin();
    }
    Provider sun = Security.getProvider("SunPKCS11");
    if (sun == null) {
      throw unusable("this Java runtime lacks SunPKCS11: install a complete one");
    }
    AuthProvider provider =
        (AuthProvider)
            sun.configure(
                """
                --name = countersign-engine
                library = "%s"
                slot = %d
                attributes(*, CKO_SECRET_KEY, CKK_AES) = {
                  CKA_PRIVATE = true
                  CKA_SENSITIVE = true
                  CKA_EXTRACTABLE = false
                  CKA_ENCRYPT = true
                  CKA_DECRYPT = true
                }
                attributes(import, CKO_SECRET_KEY, CKK_GENERIC_SECRET) = {
                  CKA_PRIVATE = true
                  CKA_SENSITIVE = true
                  CKA_EXTRACTABLE = false
                  CKA_SIGN = true
                }
                attributes(generate, CKO_SECRET_KEY, CKK_GENERIC_SECRET) = {
                  CKA_SENSITIVE = false
                  CKA_EXTRACTABLE = true
                }
                attributes(*, CKO_PRIVATE_KEY, CKK_EC) = {
                  CKA_DERIVE = true
                }
                attributes(*, CKO_PRIVATE_KEY, *) = {
                  CKA_PRIVATE = true
                  CKA_SENSITIVE = true
                  CKA_EXTRACTABLE = false
                  CKA_SIGN = true
                }
                """
                    .formatted(library, slot()));
    KeyStore store = KeyStore.getInstance("PKCS11", provider);
    char[] pin = pin();
    try {
      store.load(null, pin);
    } catch (IOException e) {
      // Trying a wrong PIN again would lock the token.
      pinRefused = innermost(e).contains("CKR_PIN_");
      if (pinRefused) {
        throw wrongPin();
      }
      throw new GeneralSecurityException(e);
    } finally {
      Arrays.fill(pin, '\0');
    }
    if (!store.containsAlias(KEK)) {
      KeyGenerator generator = KeyGenerator.getInstance("AES", provider);
      generator.init(256);
      store.setEntry(KEK, new KeyStore.SecretKeyEntry(generator.generateKey()), null);
    }
    present = new Login(provider, store.getKey(KEK, null));
    login = present;
    return present;
  }

  private long slot() {
    List<Cryptoki.Token> found =
        Cryptoki.of(library).tokens().stream().filter(each -> each.label().equals(token)).toList();
    if (found.size() != 1) {
      throw unusable(
          "%s has %d tokens with the label '%s': connect exactly one"
              .formatted(library, found.size(), Printable.of(token)));
    }
    if (found.get(0).isFinalTry()) {
      throw unusable("one more wrong PIN locks the token: log in once with the token's own tool");
    }
    return found.get(0).slot();
  }

  /** SunPKCS11 passes on the low byte of each character, so each holds one byte of UTF-8. */
  private char[] pin() {
    try (Material read = secret(name(), pinFile)) {
      char[] pin = new char[read.secret().length];
      for (int i = 0; i < pin.length; i++) {
        pin[i] = (char) Byte.toUnsignedInt(read.secret()[i]);
      }
      return pin;
    }
  }

  private KeyException wrongPin() {
    return unusable(
        "the token refused the PIN in " + pinFile + ": correct it and restart the service");
  }

  private KeyException unusable(String problem) {
    return KeyException.unavailable("engine " + name() + ": " + problem);
  }

  @Override
  byte[] checkBlock() throws GeneralSecurityException {
    Login present = login();
    return checkBlock(present.kek(), present.provider());
  }

  @Override
  boolean supports(KeyType type) {
    Login present = login;
    return present != null
        && present.provider().getService(service(type), type.algorithm()) != null;
  }

  private static String service(KeyType type) {
    if (!type.isSecret()) {
      return "KeyFactory";
    }
    return type.algorithm().equals("AES") ? "SecretKeyFactory" : "Mac";
  }

  @Override
  Loaded load(KeyType type, Material key) throws GeneralSecurityException {
    Login present = login();
    Provider provider = present.provider();
    String algorithm = type.algorithm();
    Key inToken =
        switch (service(type)) {
          case "KeyFactory" ->
              KeyFactory.getInstance(algorithm, provider).translateKey(type.decode(key.secret()));
          case "SecretKeyFactory" ->
              SecretKeyFactory.getInstance(algorithm, provider)
                  .translateKey((SecretKey) type.decode(key.secret()));
          default ->
              new MacKey(
                  algorithm,
                  present,
                  Gcm.seal(present.kek(), provider, Octets.EMPTY, key.secret()));
        };
    return new Loaded() {
      @Override
      public <T> T use(KeyHandle.Use<T> use) throws GeneralSecurityException {
        return use.with(inToken, provider);
      }
    };
  }

  /**
   * SunPKCS11 has no factory for HMAC keys: its {@code Mac} reads a key's encoding, creates the
   * token's object and remembers it. So the key stays wrapped until it is asked for.
   */
  @SuppressWarnings("serial") // Never serialized.
  private static final class MacKey implements SecretKey {
    private final String algorithm;
    private final Login login;
    private final byte[] wrapped;

    MacKey(String algorithm, Login login, byte[] wrapped) {
      this.algorithm = algorithm;
      this.login = login;
      this.wrapped = wrapped;
    }

    @Override
    public String getAlgorithm() {
      return algorithm;
    }

    @Override
    public String getFormat() {
      return "RAW";
    }

    @Override
    public byte[] getEncoded() {
      try {
        return Gcm.open(login.kek(), login.provider(), Octets.EMPTY, wrapped);
      } catch (GeneralSecurityException e) {
        throw new ProviderException(e);
      }
    }
  }

  /** A logout destroys the private session objects, which all loaded keys are. */
  @Override
  synchronized void disconnect() {
    Login present = login;
    login = null;
    try {
      if (present != null) {
        present.provider().logout();
      }
    } catch (LoginException | ProviderException gone) {
      // A token that was removed has no login.
    }
  }
}
