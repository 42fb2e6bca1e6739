package io.countersign.protocol.wire;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OctetsModule;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The CBOR codec for message payloads, with an allow-list of types. */
public final class Wire {
  /**
   * Maximum size of a document enclosed in its request, in bytes. Larger ones are signed by digest,
   * except for CRLs, which travel by {@link TransferProtocol}. So does a document that would not
   * fit beside the list of its batch.
   */
  public static final int MAX_CONTENT = 1024 * 1024;

  private static final CBORMapper MAPPER =
      CBORMapper.builder(
              CBORFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  // Text that was read may have a lone surrogate, and must be fit to pass on.
                  .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxStringLength(SealedEnvelope.MAX_OCTETS)
                          .maxNumberLength(20)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(LogicalType.Textual, Json::refuseNumbers)
          .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL))
          .addModule(new OctetsModule())
          .build();

  /** Status reports, to which a later build may add fields. No signing decision depends on them. */
  private static final Set<Class<?>> REPORTS =
      Set.of(
          DeviceProtocol.DeviceState.class,
          AgentProtocol.AgentState.class,
          ServerProtocol.ServerState.class);

  private static final ObjectReader STRICT = MAPPER.reader();
  private static final ObjectReader LENIENT =
      STRICT.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private static final Map<String, Class<? extends WireMessage>> TYPES = new LinkedHashMap<>();
  private static final Map<Class<?>, String> WORDS = new ConcurrentHashMap<>();

  static {
    register(DeviceProtocol.class);
    register(AgentProtocol.class);
    register(ServerProtocol.class);
    register(TransferProtocol.class);
  }

  private Wire() {}

  /**
   * Registers each message of a protocol under its simple name in kebab case, such as {@code
   * sign-partially}.
   */
  private static void register(Class<? extends WireMessage> conversation) {
    for (Class<?> type : conversation.getPermittedSubclasses()) {
      TYPES.put(word(type), type.asSubclass(WireMessage.class));
    }
  }

  private static String word(Class<?> type) {
    return type.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
  }

  /** Returns the registered type names and their classes, for exhaustive tests. */
  public static Map<String, Class<? extends WireMessage>> types() {
    return Map.copyOf(TYPES);
  }

  public static String typeOf(WireMessage message) {
    return WORDS.computeIfAbsent(message.getClass(), Wire::word);
  }

  public static byte[] encode(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(value.getClass().getName() + " is not a wire value", e);
    }
  }

  /**
   * Decodes a payload.
   *
   * @throws WireException {@code wire:type} for an unknown type name, {@code wire:payload} if the
   *     bytes are not exactly one value of that type
   */
  public static WireMessage decode(String type, byte[] payload) {
    Class<? extends WireMessage> wanted = TYPES.get(type);
    if (wanted == null) {
      throw unknown(type);
    }
    return decode("wire:payload", payload, wanted);
  }

  /**
   * Decodes a message that is enclosed in another.
   *
   * @param type the simple name of one of the sealed type's cases
   * @throws WireException as {@link #decode(String, byte[])}
   */
  public static <T> T decodeCase(Class<T> sealed, String type, Octets payload) {
    for (Class<?> one : sealed.getPermittedSubclasses()) {
      if (one.getSimpleName().equals(type)) {
        return decode("wire:payload", payload.toByteArray(), one.asSubclass(sealed));
      }
    }
    throw unknown(type);
  }

  private static WireException unknown(String type) {
    return new WireException("wire:type", "unknown type '" + Name.printable(type) + "'");
  }

  static <T> T decode(String check, byte[] octets, Class<T> type) {
    try {
      T value = (REPORTS.contains(type) ? LENIENT : STRICT).readValue(octets, type);
      if (value == null) {
        throw new WireException(check, "null is not a " + type.getSimpleName());
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new WireException(
          check, "not a " + type.getSimpleName() + ": " + Name.printable(e.getOriginalMessage()));
    } catch (IOException e) {
      throw new WireException(
          check, "not a " + type.getSimpleName() + ": " + Printable.of(Causes.of(e)));
    }
  }
}
