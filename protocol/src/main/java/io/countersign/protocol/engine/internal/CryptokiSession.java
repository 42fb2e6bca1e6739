package io.countersign.protocol.engine.internal;

import static io.countersign.protocol.engine.internal.Cryptoki.require;
import static io.countersign.protocol.engine.internal.Cryptoki.word;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.NativeLongByReference;
import io.countersign.protocol.engine.internal.Cryptoki.Call;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.ProviderException;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A session with a PKCS#11 token, which fails as {@link Cryptoki} does. A login belongs to the
 * whole process, and ends with its last session. PINs are UTF-8, and callers erase them. Not
 * thread-safe.
 */
public final class CryptokiSession implements AutoCloseable {
  public static final long CKA_CLASS = 0;
  public static final long CKA_LABEL = 3;
  public static final long CKA_VALUE = 0x11;
  public static final long CKA_ID = 0x102;
  public static final long CKO_CERTIFICATE = 1;
  static final long CKA_TOKEN = 1;

  private static final long CKA_KEY_TYPE = 0x100;
  private static final long CKA_SENSITIVE = 0x103;
  private static final long CKA_VALUE_LEN = 0x161;
  private static final long CKA_EXTRACTABLE = 0x162;
  private static final long CKA_PRIVATE = 2;
  private static final long CKA_DECRYPT = 0x105;
  private static final long CKA_SIGN = 0x108;
  private static final long CKA_MODULUS = 0x120;
  private static final long CKA_MODULUS_BITS = 0x121;
  private static final long CKA_PUBLIC_EXPONENT = 0x122;
  private static final long CKM_RSA_PKCS_KEY_PAIR_GEN = 0;
  private static final long CKM_RSA_PKCS_OAEP = 9;
  private static final long CKM_SHA_1 = 0x220;
  private static final long CKM_SHA256 = 0x250;
  private static final long CKG_MGF1_SHA1 = 1;
  private static final long CKG_MGF1_SHA256 = 2;
  private static final long CKZ_DATA_SPECIFIED = 1;
  private static final long CKO_SECRET_KEY = 4;
  private static final long CKK_GENERIC_SECRET = 0x10;
  private static final long CKM_SHA256_RSA_PKCS = 0x40;
  private static final long CKM_ECDH1_DERIVE = 0x1050;
  private static final long CKD_NULL = 1;
  private static final long CKU_USER = 1;
  private static final long CKU_CONTEXT_SPECIFIC = 2;
  private static final long CKR_ARGUMENTS_BAD = 7;
  private static final long CKR_ATTRIBUTE_SENSITIVE = 0x11;
  private static final long CKR_ATTRIBUTE_TYPE_INVALID = 0x12;
  private static final long CKR_DATA_LEN_RANGE = 0x21;
  private static final long CKR_PIN_LEN_RANGE = 0xa2;
  private static final long CKR_PIN_EXPIRED = 0xa3;
  private static final long CKR_ALREADY_LOGGED_IN = 0x100;
  private static final int MAX_OBJECTS = 1024;
  private static final int MAX_VALUE_BYTES = 16 * 1024;

  private final Cryptoki module;
  private final NativeLong handle;

  CryptokiSession(Cryptoki module, long slot, long flags) {
    NativeLongByReference opened = new NativeLongByReference();
    require(module.call(Call.OPEN_SESSION, word(slot), word(flags), null, null, opened));
    this.module = module;
    this.handle = opened.getValue();
  }

  /** Logs in with a PIN that a person typed, whose length is the likely cause of some codes. */
  public void login(byte[] pin) {
    long code = loginAs(CKU_USER, pin);
    require(code == CKR_ALREADY_LOGGED_IN ? 0 : code);
  }

  /** Logs in, and fails with the token's own code. */
  public void loginWithStored(byte[] pin) {
    long code = module.call(Call.LOGIN, handle, word(CKU_USER), pin, word(pin.length));
    require(code == CKR_ALREADY_LOGGED_IN ? 0 : code);
  }

  /** Presents the PIN for the signature that was just begun (CKA_ALWAYS_AUTHENTICATE). */
  public void loginForOperation(byte[] pin) {
    require(loginAs(CKU_CONTEXT_SPECIFIC, pin));
  }

  private long loginAs(long user, byte[] pin) {
    return aboutPin(module.call(Call.LOGIN, handle, word(user), pin, word(pin.length)));
  }

  /** YKCS11 and OpenSC have other codes for a PIN of the wrong length. */
  private static long aboutPin(long code) {
    return code == CKR_ARGUMENTS_BAD || code == CKR_DATA_LEN_RANGE ? CKR_PIN_LEN_RANGE : code;
  }

  /** Ends the login, if there is one. The handles of private objects end with it. */
  public void logout() {
    module.call(Call.LOGOUT, handle);
  }

  void changePin(byte[] pin, byte[] newPin) {
    long code = loginAs(CKU_USER, pin);
    // Changing the PIN is the remedy for an expired one.
    require(code == CKR_PIN_EXPIRED ? 0 : code);
    require(
        aboutPin(
            module.call(Call.SET_PIN, handle, pin, word(pin.length), newPin, word(newPin.length))));
  }

  /** Returns the handles of the objects with these numbers, booleans or byte arrays. */
  public List<Long> find(Map<Long, Object> attributes) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory found = memory.zeros((long) MAX_OBJECTS * Native.LONG_SIZE);
      NativeLongByReference count = new NativeLongByReference();
      require(
          module.call(
              Call.FIND_OBJECTS_INIT,
              handle,
              memory.template(attributes),
              word(attributes.size())));
      require(module.call(Call.FIND_OBJECTS, handle, found, word(MAX_OBJECTS), count));
      require(module.call(Call.FIND_OBJECTS_FINAL, handle));
      List<Long> objects = new ArrayList<>();
      for (long i = 0; i < count.getValue().longValue(); i++) {
        objects.add(found.getNativeLong(i * Native.LONG_SIZE).longValue());
      }
      return objects;
    }
  }

  /** Returns an attribute's value, or nothing if it cannot be read. */
  public byte[] value(long object, long type) {
    try {
      return shown(object, type);
    } catch (CryptokiException unreadable) {
      return new byte[0];
    }
  }

  /** Returns an attribute's value, or nothing if the token says that it is absent or secret. */
  private byte[] shown(long object, long type) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory value = memory.zeros(MAX_VALUE_BYTES);
      return value.getByteArray(0, Math.max(0, read(object, type, value, MAX_VALUE_BYTES)));
    } catch (CryptokiException e) {
      if (e.code() != CKR_ATTRIBUTE_SENSITIVE && e.code() != CKR_ATTRIBUTE_TYPE_INVALID) {
        throw e;
      }
      return new byte[0];
    }
  }

  /** Reads an attribute into native memory, and returns its length. */
  int read(long object, long type, Pointer into, int capacity) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory attribute = memory.struct(type, into, capacity);
      require(module.call(Call.GET_ATTRIBUTE_VALUE, handle, word(object), attribute, word(1)));
      return attribute.getNativeLong(attribute.size() - Native.LONG_SIZE).intValue();
    }
  }

  void create(Map<Long, Object> attributes) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      require(
          module.call(
              Call.CREATE_OBJECT,
              handle,
              memory.template(attributes),
              word(attributes.size()),
              new NativeLongByReference()));
    }
  }

  void destroy(long object) {
    require(module.call(Call.DESTROY_OBJECT, handle, word(object)));
  }

  /**
   * Generates a lasting RSA key that decrypts, and cannot leave the token. The public key's uses
   * are left to the token, because tpm2-pkcs11 refuses one that encrypts and does not verify. So is
   * the id, which a NetHSM takes for the label, and a YubiHSM may fail to store.
   */
  public void generateRsa(String label, int bits) {
    byte[] name = label.getBytes(StandardCharsets.UTF_8);
    Map<Long, Object> shown =
        Map.of(
            CKA_TOKEN,
            true,
            CKA_LABEL,
            name,
            CKA_MODULUS_BITS,
            bits,
            CKA_PUBLIC_EXPONENT,
            new byte[] {1, 0, 1});
    Map<Long, Object> hidden =
        Map.of(
            CKA_TOKEN,
            true,
            CKA_LABEL,
            name,
            CKA_DECRYPT,
            true,
            CKA_SIGN,
            false,
            CKA_PRIVATE,
            true,
            CKA_SENSITIVE,
            true,
            CKA_EXTRACTABLE,
            false);
    try (CryptokiMemory memory = new CryptokiMemory()) {
      require(
          module.call(
              Call.GENERATE_KEY_PAIR,
              handle,
              memory.struct(CKM_RSA_PKCS_KEY_PAIR_GEN, null, 0),
              memory.template(shown),
              word(shown.size()),
              memory.template(hidden),
              word(hidden.size()),
              new NativeLongByReference(),
              new NativeLongByReference()));
    }
  }

  /** Returns true if the token says that a private key can be exported. */
  public boolean canLeave(long key) {
    return Arrays.equals(shown(key, CKA_EXTRACTABLE), new byte[] {1});
  }

  /** Returns the public numbers of an RSA key, if the object shows them. */
  public Optional<RSAPublicKeySpec> rsaNumbers(long key) {
    BigInteger modulus = modulus(key);
    BigInteger exponent = new BigInteger(1, shown(key, CKA_PUBLIC_EXPONENT));
    return modulus.signum() == 0 || exponent.signum() == 0
        ? Optional.empty()
        : Optional.of(new RSAPublicKeySpec(modulus, exponent));
  }

  /** Returns a key's RSA modulus, or 0 if it shows none. */
  public BigInteger modulus(long key) {
    return new BigInteger(1, shown(key, CKA_MODULUS));
  }

  /** Decrypts with RSA-OAEP and an empty label, under SHA-1 or else SHA-256. */
  public byte[] decryptOaep(long key, boolean sha1, byte[] ciphertext) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory parameters =
          memory.struct(
              sha1 ? CKM_SHA_1 : CKM_SHA256,
              sha1 ? CKG_MGF1_SHA1 : CKG_MGF1_SHA256,
              CKZ_DATA_SPECIFIED,
              null,
              0);
      require(
          module.call(
              Call.DECRYPT_INIT,
              handle,
              memory.struct(CKM_RSA_PKCS_OAEP, parameters, parameters.size()),
              word(key)));
      Memory plain = memory.zeros(MAX_VALUE_BYTES);
      NativeLongByReference length = new NativeLongByReference(word(MAX_VALUE_BYTES));
      require(
          module.call(Call.DECRYPT, handle, ciphertext, word(ciphertext.length), plain, length));
      return plain.getByteArray(0, length.getValue().intValue());
    }
  }

  /** Begins a signature with RSASSA-PKCS1-v1_5 and SHA-256. */
  public void beginSignature(long key) {
    try (CryptokiMemory memory = new CryptokiMemory()) {
      require(
          module.call(
              Call.SIGN_INIT, handle, memory.struct(CKM_SHA256_RSA_PKCS, null, 0), word(key)));
    }
  }

  /** Finishes the signature, in one call. */
  public byte[] sign(byte[] message) {
    byte[] signature = new byte[MAX_VALUE_BYTES];
    NativeLongByReference length = new NativeLongByReference(word(signature.length));
    require(module.call(Call.SIGN, handle, message, word(message.length), signature, length));
    return Arrays.copyOf(signature, length.getValue().intValue());
  }

  /** Returns the raw ECDH secret with an uncompressed point, which the caller has validated. */
  public byte[] agree(long key, byte[] point) {
    int length = point.length / 2;
    Map<Long, Object> readable =
        Map.of(
            CKA_CLASS,
            CKO_SECRET_KEY,
            CKA_KEY_TYPE,
            CKK_GENERIC_SECRET,
            CKA_TOKEN,
            false,
            CKA_SENSITIVE,
            false,
            CKA_EXTRACTABLE,
            true,
            CKA_VALUE_LEN,
            length);
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory parameters = memory.struct(CKD_NULL, 0, null, point.length, memory.copy(point));
      Memory mechanism = memory.struct(CKM_ECDH1_DERIVE, parameters, parameters.size());
      NativeLongByReference derived = new NativeLongByReference();
      require(
          module.call(
              Call.DERIVE_KEY,
              handle,
              mechanism,
              word(key),
              memory.template(readable),
              word(readable.size()),
              derived));
      try {
        Memory secret = memory.zeros(length);
        if (read(derived.getValue().longValue(), CKA_VALUE, secret, length) != length) {
          throw new ProviderException("its ECDH secret has the wrong length");
        }
        return secret.getByteArray(0, length);
      } finally {
        // If the module refuses, the object ends with the session.
        module.call(Call.DESTROY_OBJECT, handle, derived.getValue());
      }
    }
  }

  @Override
  public void close() {
    module.call(Call.CLOSE_SESSION, handle);
  }
}
