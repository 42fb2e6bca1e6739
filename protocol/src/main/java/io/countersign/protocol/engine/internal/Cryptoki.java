package io.countersign.protocol.engine.internal;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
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
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The PKCS#11 calls that SunPKCS11 does not offer: listing tokens, reading certificates without a
 * login, changing a PIN, and private data objects. A failure is a {@link ProviderException} whose
 * message is the return code. A module stays loaded and initialized, because SunPKCS11 shares it.
 * Requires the Unix layout of structures.
 */
public final class Cryptoki {
  private static final int WORD = Native.POINTER_SIZE;
  private static final int MAX_ITEMS = 1024;
  private static final int MAX_VALUE_BYTES = 16 * 1024;
  private static final long CKF_OS_LOCKING_OK = 2;
  private static final long CKF_RW_SESSION = 2;
  private static final long CKF_SERIAL_SESSION = 4;
  private static final long CKU_USER = 1;
  private static final long CKA_CLASS = 0;
  private static final long CKA_TOKEN = 1;
  private static final long CKA_PRIVATE = 2;
  private static final long CKA_LABEL = 3;
  private static final long CKA_VALUE = 0x11;

  private static final long CKO_CERTIFICATE = 1;
  private static final long CKR_ALREADY_LOGGED_IN = 0x100;
  private static final long CKR_ALREADY_INITIALIZED = 0x191;
  private static final Map<Long, String> CODES =
      Map.of(
          0x32L, "CKR_DEVICE_REMOVED",
          0xa0L, "CKR_PIN_INCORRECT",
          0xa1L, "CKR_PIN_INVALID",
          0xa2L, "CKR_PIN_LEN_RANGE",
          0xa3L, "CKR_PIN_EXPIRED",
          0xa4L, "CKR_PIN_LOCKED",
          0xe0L, "CKR_TOKEN_NOT_PRESENT");

  /** JNA unloads a library that is no longer referenced. */
  private static final Map<Path, Cryptoki> LOADED = new HashMap<>();

  /** A function and its position in CK_FUNCTION_LIST. */
  private enum Call {
    INITIALIZE(0),
    GET_SLOT_LIST(4),
    GET_TOKEN_INFO(6),
    SET_PIN(11),
    OPEN_SESSION(12),
    CLOSE_SESSION(13),
    LOGIN(18),
    CREATE_OBJECT(20),
    DESTROY_OBJECT(22),
    GET_ATTRIBUTE_VALUE(24),
    FIND_OBJECTS_INIT(26),
    FIND_OBJECTS(27),
    FIND_OBJECTS_FINAL(28);

    private final int index;

    Call(int index) {
      this.index = index;
    }
  }

  /** A token's slot and the fields of its CK_TOKEN_INFO. */
  public record Token(
      long slot, String label, String manufacturer, String model, String serial, long flags) {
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
    try (Memory arguments = new Memory(6L * WORD)) {
      arguments.clear();
      arguments.setNativeLong(4L * WORD, word(CKF_OS_LOCKING_OK));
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
        // An unreadable card in another reader must not hide this one.
        if (call(Call.GET_TOKEN_INFO, slot, info) == 0) {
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

  /** Returns a token's public certificates in DER, by label. */
  public Map<String, byte[]> certificates(Token token) {
    NativeLong session = open(token, CKF_SERIAL_SESSION);
    try (Memory kind = new Memory(WORD);
        Memory template = attribute(CKA_CLASS, kind);
        Memory found = new Memory((long) MAX_ITEMS * WORD)) {
      kind.setNativeLong(0, word(CKO_CERTIFICATE));
      NativeLongByReference count = new NativeLongByReference();
      require(call(Call.FIND_OBJECTS_INIT, session, template, word(1)));
      require(call(Call.FIND_OBJECTS, session, found, word(MAX_ITEMS), count));
      require(call(Call.FIND_OBJECTS_FINAL, session));
      Map<String, byte[]> certificates = new HashMap<>();
      for (long i = 0; i < count.getValue().longValue(); i++) {
        NativeLong object = found.getNativeLong(i * WORD);
        certificates.put(
            new String(value(session, object, CKA_LABEL), StandardCharsets.UTF_8),
            value(session, object, CKA_VALUE));
      }
      return certificates;
    } finally {
      call(Call.CLOSE_SESSION, session);
    }
  }

  /** Changes the user's PIN. Both PINs are UTF-8, and the caller erases them. */
  public void changePin(Token token, byte[] pin, byte[] newPin) {
    NativeLong session = open(token, CKF_SERIAL_SESSION | CKF_RW_SESSION);
    try {
      long login = call(Call.LOGIN, session, word(CKU_USER), pin, word(pin.length));
      // Changing the PIN is the remedy for an expired one.
      require("CKR_PIN_EXPIRED".equals(CODES.get(login)) ? 0 : login);
      require(call(Call.SET_PIN, session, pin, word(pin.length), newPin, word(newPin.length)));
    } finally {
      call(Call.CLOSE_SESSION, session);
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
          try (Memory template = new Memory(3L * WORD)) {
            put(template, 0, CKA_VALUE, Native.getDirectBufferPointer(into), into.capacity());
            require(call(Call.GET_ATTRIBUTE_VALUE, session, object.get(), template, word(1)));
            return template.getNativeLong(2L * WORD).intValue();
          }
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
            withTemplate(
                label,
                Optional.of(value),
                (template, count) ->
                    require(
                        call(
                            Call.CREATE_OBJECT,
                            session,
                            template,
                            count,
                            new NativeLongByReference())));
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
          object.ifPresent(one -> require(call(Call.DESTROY_OBJECT, session, one)));
          return object.isPresent();
        });
  }

  /** Logs in and finds a data object. Closing the last session ends the login. */
  private synchronized <T> T withData(
      Token token,
      byte[] pin,
      String label,
      long flags,
      BiFunction<NativeLong, Optional<NativeLong>, T> action) {
    NativeLong session = open(token, CKF_SERIAL_SESSION | flags);
    try {
      long login = call(Call.LOGIN, session, word(CKU_USER), pin, word(pin.length));
      require(login == CKR_ALREADY_LOGGED_IN ? 0 : login);
      withTemplate(
          label,
          Optional.empty(),
          (template, count) -> require(call(Call.FIND_OBJECTS_INIT, session, template, count)));
      NativeLongByReference object = new NativeLongByReference();
      NativeLongByReference found = new NativeLongByReference();
      require(call(Call.FIND_OBJECTS, session, object, word(1), found));
      require(call(Call.FIND_OBJECTS_FINAL, session));
      return action.apply(
          session,
          found.getValue().longValue() == 0 ? Optional.empty() : Optional.of(object.getValue()));
    } finally {
      call(Call.CLOSE_SESSION, session);
    }
  }

  /** Lends the attributes of a private data object, and their number. */
  private static void withTemplate(
      String label, Optional<byte[]> value, BiConsumer<Memory, NativeLong> use) {
    Map<Long, byte[]> attributes = new HashMap<>();
    attributes.put(CKA_CLASS, new byte[WORD]); // CKO_DATA is 0.
    attributes.put(CKA_TOKEN, new byte[] {1});
    attributes.put(CKA_PRIVATE, new byte[] {1});
    attributes.put(CKA_LABEL, label.getBytes(StandardCharsets.UTF_8));
    value.ifPresent(bytes -> attributes.put(CKA_VALUE, bytes));
    try (Memory template = new Memory(3L * WORD * attributes.size());
        Memory values =
            new Memory(
                attributes.values().stream().mapToLong(bytes -> bytes.length + WORD).sum())) {
      try {
        int index = 0;
        long offset = 0;
        for (Map.Entry<Long, byte[]> attribute : attributes.entrySet()) {
          byte[] bytes = attribute.getValue();
          values.write(offset, bytes, 0, bytes.length);
          put(template, index++, attribute.getKey(), values.share(offset), bytes.length);
          offset += (long) (bytes.length / WORD + 1) * WORD;
        }
        use.accept(template, word(index));
      } finally {
        values.clear();
      }
    }
  }

  private static void put(Memory template, int index, long type, Pointer value, long length) {
    long start = 3L * WORD * index;
    template.setNativeLong(start, word(type));
    template.setPointer(start + WORD, value);
    template.setNativeLong(start + 2L * WORD, word(length));
  }

  private NativeLong open(Token token, long flags) {
    NativeLongByReference session = new NativeLongByReference();
    require(call(Call.OPEN_SESSION, word(token.slot()), word(flags), null, null, session));
    return session.getValue();
  }

  /** Returns an attribute's value, or nothing if it is absent or too long. */
  private byte[] value(NativeLong session, NativeLong object, long type) {
    try (Memory value = new Memory(MAX_VALUE_BYTES);
        Memory template = attribute(type, value)) {
      return call(Call.GET_ATTRIBUTE_VALUE, session, object, template, word(1)) == 0
          ? value.getByteArray(0, template.getNativeLong(2L * WORD).intValue())
          : new byte[0];
    }
  }

  private static Memory attribute(long type, Memory value) {
    Memory attribute = new Memory(3L * WORD);
    put(attribute, 0, type, value, value.size());
    return attribute;
  }

  private long call(Call call, @Nullable Object... arguments) {
    // The list begins with a version, which is padded to one word.
    return invoke(Function.getFunction(functions.getPointer((1L + call.index) * WORD)), arguments);
  }

  private static long invoke(Function function, @Nullable Object... arguments) {
    return ((NativeLong) function.invoke(NativeLong.class, arguments)).longValue();
  }

  private static void require(long code) {
    if (code != 0) {
      throw new ProviderException(CODES.getOrDefault(code, "PKCS#11 error 0x%x".formatted(code)));
    }
  }

  private static NativeLong word(long value) {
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
