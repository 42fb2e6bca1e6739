package io.countersign.protocol.engine.internal;

import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_CLASS;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_LABEL;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_TOKEN;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_VALUE;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKO_CERTIFICATE;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import com.sun.jna.ptr.NativeLongByReference;
import com.sun.jna.ptr.PointerByReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.ProviderException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The PKCS#11 calls that SunPKCS11 does not offer: listing tokens, reading certificates without a
 * login, changing a PIN, private data objects, and {@linkplain CryptokiSession keys by their id}. A
 * failure is a {@link ProviderException} whose message is the return code. A module stays loaded
 * and initialized, because SunPKCS11 shares it.
 */
public final class Cryptoki {
  private static final int WORD = Native.LONG_SIZE;
  private static final int MAX_ITEMS = 1024;
  private static final long CKF_OS_LOCKING_OK = 2;
  private static final long CKF_RW_SESSION = 2;
  private static final long CKF_SERIAL_SESSION = 4;
  private static final long CKA_PRIVATE = 2;
  private static final long CKO_DATA = 0;
  private static final long CKR_ALREADY_INITIALIZED = 0x191;

  /** JNA unloads a library that is no longer referenced. */
  private static final Map<Path, Cryptoki> LOADED = new HashMap<>();

  /** A function and its position in CK_FUNCTION_LIST. */
  enum Call {
    INITIALIZE(0),
    FINALIZE(1),
    GET_SLOT_LIST(4),
    GET_TOKEN_INFO(6),
    SET_PIN(11),
    OPEN_SESSION(12),
    CLOSE_SESSION(13),
    LOGIN(18),
    LOGOUT(19),
    CREATE_OBJECT(20),
    DESTROY_OBJECT(22),
    GET_ATTRIBUTE_VALUE(24),
    FIND_OBJECTS_INIT(26),
    FIND_OBJECTS(27),
    FIND_OBJECTS_FINAL(28),
    DECRYPT_INIT(33),
    DECRYPT(34),
    SIGN_INIT(42),
    SIGN(43),
    GENERATE_KEY_PAIR(59),
    DERIVE_KEY(62);

    private final int index;

    Call(int index) {
      this.index = index;
    }
  }

  /** A token's slot and the fields of its CK_TOKEN_INFO. */
  public record Token(
      long slot, String label, String manufacturer, String model, String serial, long flags) {
    /** Returns true unless one of a URI's attributes names another token. */
    public boolean matches(Map<String, String> attributes) {
      return Map.of("token", label, "serial", serial, "manufacturer", manufacturer, "model", model)
          .entrySet()
          .stream()
          .allMatch(
              own -> attributes.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()));
    }

    public boolean isInitialized() {
      return (flags & 0x400) != 0;
    }

    public boolean isFinalTry() {
      return (flags & 0x20000) != 0;
    }

    public boolean isLocked() {
      return (flags & 0x40000) != 0;
    }
  }

  private final NativeLibrary library;
  private final Pointer functions;

  private Cryptoki(Path module) {
    library = NativeLibrary.getInstance(module.toString());
    PointerByReference list = new PointerByReference();
    require(invoke(library.getFunction("C_GetFunctionList"), list));
    functions = list.getValue();
    try (CryptokiMemory memory = new CryptokiMemory()) {
      Memory arguments = memory.struct(null, null, null, null, CKF_OS_LOCKING_OK, null);
      long code = call(Call.INITIALIZE, arguments);
      require(code == CKR_ALREADY_INITIALIZED ? 0 : code);
    }
  }

  /** Loads and initializes a module, once for each process. */
  public static synchronized Cryptoki of(Path module) {
    try {
      return LOADED.computeIfAbsent(module, Cryptoki::new);
    } catch (UnsatisfiedLinkError e) {
      throw new ProviderException(String.valueOf(e.getMessage()).replace('\n', ' '), e);
    }
  }

  /** Returns the initialized tokens that are present. */
  public List<Token> tokens() {
    NativeLongByReference count = new NativeLongByReference();
    // Only this form of the call makes a module look for new tokens.
    require(call(Call.GET_SLOT_LIST, (byte) 1, null, count));
    List<Token> tokens = new ArrayList<>();
    try (Memory slots = new Memory((long) MAX_ITEMS * WORD);
        Memory info = new Memory(256)) {
      count.setValue(word(MAX_ITEMS));
      require(call(Call.GET_SLOT_LIST, (byte) 1, slots, count));
      for (long i = 0; i < count.getValue().longValue(); i++) {
        NativeLong slot = slots.getNativeLong(i * WORD);
        // An unreadable card in another reader must not hide this one, nor one failure a token.
        long code = call(Call.GET_TOKEN_INFO, slot, info);
        if (code == 0 || call(Call.GET_TOKEN_INFO, slot, info) == 0) {
          tokens.add(
              new Token(
                  slot.longValue(),
                  text(info, 0, 32),
                  text(info, 32, 32),
                  text(info, 64, 16),
                  text(info, 80, 16),
                  info.getNativeLong(96).longValue()));
        }
      }
    }
    return tokens.stream().filter(Token::isInitialized).toList();
  }

  /** Returns false if the token states limits for a PIN's length, and this one is outside them. */
  public boolean allowsPinLength(Token token, int length) {
    try (Memory info = new Memory(256)) {
      require(call(Call.GET_TOKEN_INFO, word(token.slot()), info));
      long most = info.getNativeLong(96 + 5L * WORD).longValue();
      return most <= 0
          || (length <= most && length >= info.getNativeLong(96 + 6L * WORD).longValue());
    }
  }

  /** Returns a token's public certificates in DER, by label. */
  public Map<String, byte[]> certificates(Token token) {
    try (CryptokiSession session = open(token)) {
      Map<String, byte[]> certificates = new HashMap<>();
      for (long object : session.find(Map.of(CKA_CLASS, CKO_CERTIFICATE))) {
        certificates.put(
            new String(session.value(object, CKA_LABEL), StandardCharsets.UTF_8),
            session.value(object, CKA_VALUE));
      }
      return certificates;
    }
  }

  /** Changes the user's PIN. Both PINs are UTF-8, and the caller erases them. */
  public void changePin(Token token, byte[] pin, byte[] newPin) {
    try (CryptokiSession session = open(token, CKF_RW_SESSION)) {
      session.changePin(pin, newPin);
    }
  }

  /**
   * Reads a private data object straight into a direct buffer.
   *
   * @return its length; 0 if there is no such object
   */
  public int readData(Token token, byte[] pin, String label, ByteBuffer into) {
    return withData(
        token,
        pin,
        label,
        0,
        (session, object) -> {
          if (object.isEmpty()) {
            return 0;
          }
          return session.read(
              object.get(), CKA_VALUE, Native.getDirectBufferPointer(into), into.capacity());
        });
  }

  /** Creates a private data object. Returns false, and changes nothing, if the label is in use. */
  public boolean addData(Token token, byte[] pin, String label, byte[] value) {
    return withData(
        token,
        pin,
        label,
        CKF_RW_SESSION,
        (session, object) -> {
          if (object.isEmpty()) {
            Map<Long, Object> attributes = new HashMap<>(privateData(label));
            attributes.put(CKA_VALUE, value);
            session.create(attributes);
          }
          return object.isEmpty();
        });
  }

  /** Deletes a private data object. Returns false if there is none. */
  public boolean destroyData(Token token, byte[] pin, String label) {
    return withData(
        token,
        pin,
        label,
        CKF_RW_SESSION,
        (session, object) -> {
          object.ifPresent(session::destroy);
          return object.isPresent();
        });
  }

  /** Logs in and finds a data object. Closing the last session ends the login. */
  private synchronized <T> T withData(
      Token token,
      byte[] pin,
      String label,
      long flags,
      BiFunction<CryptokiSession, Optional<Long>, T> action) {
    try (CryptokiSession session = open(token, flags)) {
      session.login(pin);
      return action.apply(session, session.find(privateData(label)).stream().findFirst());
    }
  }

  private static Map<Long, Object> privateData(String label) {
    byte[] utf8 = label.getBytes(StandardCharsets.UTF_8);
    return Map.of(CKA_CLASS, CKO_DATA, CKA_TOKEN, true, CKA_PRIVATE, true, CKA_LABEL, utf8);
  }

  /** Opens a read-only session, which the caller closes. */
  public CryptokiSession open(Token token) {
    return open(token, 0);
  }

  private CryptokiSession open(Token token, long flags) {
    return new CryptokiSession(this, token.slot(), CKF_SERIAL_SESSION | flags);
  }

  /**
   * Opens a session, of the other kind if the token refuses the preferred one: CloudHSM may have no
   * read-only sessions, and a write-protected token has no others. The caller closes it.
   */
  public CryptokiSession openPreferring(Token token, boolean writing) {
    try {
      return open(token, writing ? CKF_RW_SESSION : 0);
    } catch (CryptokiException refused) {
      return open(token, writing ? 0 : CKF_RW_SESSION);
    }
  }

  /** Frees what the module holds on its tokens. Nothing else in this process may use it. */
  public void end() {
    synchronized (Cryptoki.class) {
      LOADED.values().remove(this);
    }
    call(Call.FINALIZE, Pointer.NULL);
  }

  long call(Call call, @Nullable Object... arguments) {
    // The list begins with a version of two bytes, which Unix pads.
    long first = Platform.isWindows() ? 2 : Native.POINTER_SIZE;
    Pointer function = functions.getPointer(first + (long) call.index * Native.POINTER_SIZE);
    return invoke(Function.getFunction(function), arguments);
  }

  private static long invoke(Function function, @Nullable Object... arguments) {
    return ((NativeLong) function.invoke(NativeLong.class, arguments)).longValue();
  }

  static void require(long code) {
    if (code != 0) {
      throw new CryptokiException(code);
    }
  }

  static NativeLong word(long value) {
    return new NativeLong(value);
  }

  private static String text(Memory info, int offset, int length) {
    return new String(info.getByteArray(offset, length), StandardCharsets.UTF_8).trim();
  }

  @Override
  public String toString() {
    return "Cryptoki[" + library.getName() + "]";
  }
}
