package io.countersign.service.internal.ops;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.crypto.impl.AESCBC;
import com.nimbusds.jose.crypto.impl.AuthenticatedCipherText;
import com.nimbusds.jose.crypto.impl.ConcatKDF;
import com.nimbusds.jose.crypto.impl.ECDH;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.service.internal.policy.Mechanism;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The key of one message (RFC 7516), and the form in which it travels. A label's key only wraps or
 * agrees on such keys, so GCM's limit on random nonces does not apply to it.
 */
final class Envelope {
  static final int GCM_IV = 12;
  static final int COORDINATE = 32;

  private static final String GCM = "AES/GCM/NoPadding";
  private static final int GCM_TAG = 16;
  private static final int WRAP_OVERHEAD = 8;
  private static final ThreadLocal<Cipher> SOFTWARE = perThread(GCM);
  private static final ThreadLocal<SecureRandom> RANDOM = ThreadLocal.withInitial(Envelope::drbg);
  private static final byte[] NONE = {};

  /** Encrypted content. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Sealed(byte[] iv, byte[] text, byte[] tag) {}

  private final Mechanism mechanism;
  private final SecretKey contentKey;
  private final byte[] wrapped;
  private final @Nullable ECKey ephemeral;

  private Envelope(Mechanism mechanism, byte[] key, byte[] wrapped, @Nullable ECKey ephemeral) {
    this.mechanism = mechanism;
    this.contentKey = new SecretKeySpec(key, "AES");
    this.wrapped = wrapped;
    this.ephemeral = ephemeral;
    Arrays.fill(key, (byte) 0);
  }

  static Envelope create(Keys.Version key) throws GeneralSecurityException {
    Mechanism mechanism = key.mechanism();
    if (mechanism == Mechanism.ECDH_ES) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(Curve.P_256.toECParameterSpec());
      KeyPair pair = generator.generateKeyPair();
      ECKey sender = new ECKey.Builder(Curve.P_256, (ECPublicKey) pair.getPublic()).build();
      return new Envelope(mechanism, agree(pair.getPrivate(), null, key.publicKey()), NONE, sender);
    }
    byte[] fresh = random(keyLength(mechanism));
    byte[] wrapped = key.handle().use((kek, provider) -> KeyWrap.wrap(kek, provider, fresh));
    return new Envelope(mechanism, fresh, wrapped, null);
  }

  static Envelope recover(Keys.Version key, byte[] wrapped, @Nullable ECKey ephemeral)
      throws GeneralSecurityException {
    if (wrapped.length != wrappedLength(key.mechanism())) {
      throw new GeneralSecurityException("the wrapped key has the wrong length");
    }
    byte[] contentKey;
    if (key.mechanism() == Mechanism.ECDH_ES) {
      PublicKey sender = publicKey(Objects.requireNonNull(ephemeral));
      contentKey = key.handle().use((own, provider) -> agree(own, provider, sender));
    } else {
      contentKey = key.handle().use((kek, provider) -> KeyWrap.unwrap(kek, provider, wrapped));
    }
    return new Envelope(key.mechanism(), contentKey, wrapped, ephemeral);
  }

  /** Returns a point of P-256. Nimbus refuses one that is not on the curve. */
  static ECKey point(Base64URL x, Base64URL y) {
    // Nimbus reduces longer coordinates for its check, and the JDK then fails unchecked.
    if (x.decode().length > COORDINATE || y.decode().length > COORDINATE) {
      throw Rejected.malformed();
    }
    try {
      return new ECKey.Builder(Curve.P_256, x, y).build();
    } catch (IllegalStateException e) {
      throw new Rejected("the ephemeral key is not on the curve");
    }
  }

  private static PublicKey publicKey(ECKey key) throws GeneralSecurityException {
    try {
      return key.toECPublicKey();
    } catch (JOSEException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static byte[] agree(Key own, @Nullable Provider provider, PublicKey other)
      throws GeneralSecurityException {
    try {
      SecretKey shared = ECDH.deriveSharedSecret((ECPublicKey) other, (PrivateKey) own, provider);
      JWEHeader header = new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM);
      return ECDH.deriveSharedKey(header, shared, new ConcatKDF("SHA-256")).getEncoded();
    } catch (JOSEException e) {
      throw new GeneralSecurityException(e);
    }
  }

  byte[] wrapped() {
    return wrapped;
  }

  @Nullable ECKey ephemeral() {
    return ephemeral;
  }

  Sealed seal(byte[] associated, byte[] clear) throws GeneralSecurityException {
    if (mechanism != Mechanism.A256CBC_HS512) {
      return sealGcm(SOFTWARE.get(), contentKey, associated, clear);
    }
    byte[] iv = random(ivLength(mechanism));
    try {
      AuthenticatedCipherText sealed =
          AESCBC.encryptAuthenticated(contentKey, iv, clear, associated, null, null);
      return new Sealed(iv, sealed.getCipherText(), sealed.getAuthenticationTag());
    } catch (JOSEException e) {
      throw new GeneralSecurityException(e);
    }
  }

  byte[] open(byte[] associated, Sealed sealed) throws GeneralSecurityException {
    if (sealed.iv().length != ivLength(mechanism) || sealed.tag().length != tagLength(mechanism)) {
      throw new GeneralSecurityException("the IV or the tag has the wrong length");
    }
    if (mechanism != Mechanism.A256CBC_HS512) {
      return openGcm(SOFTWARE.get(), contentKey, associated, sealed);
    }
    try {
      return AESCBC.decryptAuthenticated(
          contentKey, sealed.iv(), sealed.text(), associated, sealed.tag(), null, null);
    } catch (JOSEException e) {
      throw new GeneralSecurityException(e);
    }
  }

  /** Returns a cipher for use with a label's key, which no thread may keep. */
  static Cipher gcm(@Nullable Provider provider) throws GeneralSecurityException {
    return Cipher.getInstance(GCM, provider == null ? SOFTWARE.get().getProvider() : provider);
  }

  static Sealed sealGcm(Cipher cipher, Key key, byte[] associated, byte[] clear)
      throws GeneralSecurityException {
    byte[] iv = random(GCM_IV);
    cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(8 * GCM_TAG, iv));
    cipher.updateAAD(associated);
    byte[] both = cipher.doFinal(clear);
    return new Sealed(
        iv, Arrays.copyOf(both, clear.length), Arrays.copyOfRange(both, clear.length, both.length));
  }

  static byte[] openGcm(Cipher cipher, Key key, byte[] associated, Sealed sealed)
      throws GeneralSecurityException {
    cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(8 * GCM_TAG, sealed.iv()));
    cipher.updateAAD(associated);
    return cipher.doFinal(concat(sealed.text(), sealed.tag()));
  }

  private static int keyLength(Mechanism mechanism) {
    return mechanism == Mechanism.A256CBC_HS512 ? 64 : 32;
  }

  static int wrappedLength(Mechanism mechanism) {
    return mechanism == Mechanism.ECDH_ES ? 0 : keyLength(mechanism) + WRAP_OVERHEAD;
  }

  static int ivLength(Mechanism mechanism) {
    return mechanism == Mechanism.A256CBC_HS512 ? 16 : GCM_IV;
  }

  static int tagLength(Mechanism mechanism) {
    return mechanism == Mechanism.A256CBC_HS512 ? 32 : GCM_TAG;
  }

  static byte[] concat(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Stream.of(parts).mapToInt(part -> part.length).sum());
    Stream.of(parts).forEach(all::put);
    return all.array();
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.get().nextBytes(bytes);
    return bytes;
  }

  /** The default generator takes a lock that all threads share. */
  private static SecureRandom drbg() {
    try {
      return SecureRandom.getInstance("DRBG");
    } catch (GeneralSecurityException e) {
      return new SecureRandom();
    }
  }

  static ThreadLocal<Cipher> perThread(String transformation) {
    return ThreadLocal.withInitial(() -> {
      try {
        return Cipher.getInstance(transformation);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this Java runtime lacks " + transformation, e);
      }
    });
  }
}
