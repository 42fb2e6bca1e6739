package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.MutableCoercionConfig;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.text.Causes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A strict JSON codec for signed payloads: UTF-8 only; no unknown, duplicate or null fields; no
 * type coercion or trailing text; bounded depth and string length. A format's version is checked
 * first ({@link Versions}).
 */
public final class Json {
  /** Input size in bytes from which decoding is streamed. */
  private static final int LONG = 256 * 1024;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxStringLength(8 * 1024 * 1024)
                          .maxNumberLength(20)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .withCoercionConfig(LogicalType.Textual, Json::refuseNumbers)
          .defaultSetterInfo(JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL))
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .addModule(new OctetsModule())
          .addModule(new MayLackModule())
          .build();

  private static final Pattern OBJECT_START = Pattern.compile("^\\s*+\\{(?=\\s*+\")");

  private static final ObjectReader STRICT = MAPPER.reader();
  private static final ObjectReader LENIENT =
      STRICT.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private Json() {}

  /** Encodes a value as UTF-8 JSON. Equal values give the same bytes in every process. */
  public static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(value.getClass().getName() + " is not a JSON value", e);
    }
  }

  /** Encodes a value as JSON with all non-ASCII characters escaped. */
  static String writeAscii(Object value) {
    try {
      return MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(value.getClass().getName() + " is not a JSON value", e);
    }
  }

  /**
   * Parses one value strictly.
   *
   * @throws EvidenceException with the given check name if the bytes are not exactly one value of
   *     that type, or are a later version of it
   */
  public static <T> T read(String check, byte[] octets, Class<T> type) {
    Versions.latest(type).ifPresent(latest -> version(check, octets, latest));
    return read(STRICT, check, withAddedFields(octets, type), type);
  }

  /**
   * Supplies the {@linkplain ReadsUpTo#adds optional fields} that have no text. An object that
   * states an empty one is then refused for the duplicate.
   */
  private static byte[] withAddedFields(byte[] octets, Class<?> type) {
    ReadsUpTo format = type.getAnnotation(ReadsUpTo.class);
    if (format == null || format.adds().length == 0) {
      return octets;
    }
    List<String> empty = new ArrayList<>(List.of(format.adds()));
    try (JsonParser parser = MAPPER.createParser(octets)) {
      parser.nextToken();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        if (parser.nextToken() != null && empty.contains(name) && parser.getTextLength() > 0) {
          empty.remove(name);
        }
        parser.skipChildren();
      }
    } catch (IOException malformed) {
      return octets;
    }
    empty.replaceAll(name -> '"' + name + "\":\"\",");
    return OBJECT_START
        .matcher(new String(octets, StandardCharsets.ISO_8859_1))
        .replaceFirst("$0" + String.join("", empty))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * Reads an API answer or a status report, to which a later build may have added fields. Never use
   * it for anything signed.
   *
   * @throws EvidenceException as {@link #read}, except for unknown fields
   */
  public static <T> T readIgnoringUnknown(String check, byte[] octets, Class<T> type) {
    return read(LENIENT, check, octets, type);
  }

  /**
   * Returns the version in a JSON object's field {@code v}, ignoring all other content.
   *
   * @param latest the latest version that the caller reads
   * @return 1 if there is none, so that the strict version 1 reader reports the defect
   * @throws EvidenceException with the given check name if the version is later than {@code latest}
   */
  public static int version(String check, byte[] octets, int latest) {
    long found = statedVersion(octets);
    if (found > latest) {
      throw new EvidenceException(check, Versions.unreadable(found, latest));
    }
    return (int) Math.max(1, found);
  }

  private static long statedVersion(byte[] octets) {
    try (JsonParser parser = MAPPER.createParser(octets)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return 1;
      }
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        if (parser.nextToken() == JsonToken.VALUE_NUMBER_INT && name.equals(Versions.FIELD)) {
          return parser.getLongValue();
        }
        parser.skipChildren();
      }
      return 1;
    } catch (IOException malformed) {
      return 1;
    }
  }

  private static <T> T read(ObjectReader reader, String check, byte[] octets, Class<T> type) {
    try {
      T value =
          octets.length < LONG
              ? reader.readValue(utf8(octets), type)
              : reader.readValue(utf8InPieces(octets), type);
      if (value == null) {
        throw new EvidenceException(check, "null is not a " + type.getSimpleName());
      }
      return value;
    } catch (JsonProcessingException e) {
      if (e.getCause() instanceof EvidenceException refused) {
        throw refused;
      }
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw new EvidenceException(
          check,
          "not a %s: %s%s"
              .formatted(
                  type.getSimpleName(),
                  Name.printable(e.getOriginalMessage()),
                  line > 1 ? " (line " + line + ")" : ""));
    } catch (IOException e) {
      throw new EvidenceException(check, "not a " + type.getSimpleName() + ": " + Causes.of(e));
    }
  }

  /** Decodes strict UTF-8. Given raw bytes, Jackson would also accept UTF-16 and UTF-32. */
  private static String utf8(byte[] octets) throws CharacterCodingException {
    return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(octets)).toString();
  }

  /**
   * Decodes strict UTF-8 as a stream, avoiding three copies of an evidence file of up to 64 MiB.
   */
  private static Reader utf8InPieces(byte[] octets) {
    return new InputStreamReader(
        new ByteArrayInputStream(octets), StandardCharsets.UTF_8.newDecoder());
  }

  /**
   * Checks that the bytes start with the {@link #write} encoding of a value, without buffering it.
   *
   * @return the length of that encoding, or -1 if the bytes differ
   */
  public static int spelled(Object value, byte[] octets) {
    Comparison comparison = new Comparison(octets);
    try {
      MAPPER.writeValue(comparison, value);
    } catch (IOException e) {
      throw new IllegalStateException(value.getClass().getName() + " is not a JSON value", e);
    }
    return comparison.same ? comparison.at : -1;
  }

  /** An output stream that compares what is written with expected bytes. */
  private static final class Comparison extends OutputStream {
    private final byte[] wanted;
    private int at;
    private boolean same = true;

    Comparison(byte[] wanted) {
      this.wanted = wanted;
    }

    @Override
    public void write(int octet) {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] octets, int from, int length) {
      same =
          same
              && length <= wanted.length - at
              && Arrays.equals(octets, from, from + length, wanted, at, at + length);
      at += same ? length : 0;
    }
  }

  /** Disables coercion of numbers and booleans to strings. The CBOR wire codec uses it too. */
  public static void refuseNumbers(MutableCoercionConfig text) {
    text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
        .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
        .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
  }

  /** Returns a pretty-printing writer for display. */
  public static ObjectWriter pretty() {
    return MAPPER.writerWithDefaultPrettyPrinter();
  }

  /** Returns an equally strict reader for other callers, such as the HTTP API. */
  public static ObjectReader reader(Class<?> type) {
    return MAPPER.readerFor(type);
  }
}
