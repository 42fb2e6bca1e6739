package io.countersign.protocol.log;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encodes and parses log lines. The encoding is canonical: a line is accepted only if re-encoding
 * it gives the same bytes.
 */
final class LogLines {

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(3)
                  .maxStringLength(LogLimits.TEXT_CHARS)
                  .maxNumberLength(20)
                  .maxNameLength(64)
                  .build())
          .build();

  private static final int ESCAPE_OCTETS = 6;

  private LogLines() {}

  /** Encodes an entry, without the line feed. */
  static byte[] render(LogRecord record) {
    StringBuilder out = new StringBuilder(256);
    out.append("{\"n\":").append(record.n());
    out.append(",\"at\":\"").append(Timestamp.of(record.at()).text());
    out.append("\",\"prev\":\"").append(record.prev());
    out.append("\",\"kind\":\"").append(record.kind()).append('"');
    record.request().ifPresent(id -> out.append(",\"request\":\"").append(id).append('"'));
    out.append(",\"body\":");
    body(out, record.body());
    return out.append('}').toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns the encoded size of a body in bytes, or an upper bound if it is far below the limit.
   */
  static int bodyBytes(Map<String, Object> sorted) {
    long most = 2;
    for (Map.Entry<String, Object> field : sorted.entrySet()) {
      most += atMost(field.getKey()) + atMost(field.getValue());
    }
    if (most <= LogLimits.BODY_OCTETS / 4) {
      return (int) most;
    }

    StringBuilder out = new StringBuilder(256);
    body(out, sorted);
    return out.length();
  }

  /** Returns an upper bound of the encoded size, assuming that every character is escaped. */
  private static long atMost(Object value) {
    long octets = 3;
    if (value instanceof List<?> list) {
      for (Object item : list) {
        octets += atMost(item);
      }
      return octets;
    }
    return octets + (long) ESCAPE_OCTETS * value.toString().length();
  }

  /**
   * Parses a line, given without its line feed.
   *
   * @throws MalformedLine unless it is a canonically encoded entry within {@link LogLimits}
   */
  static LogRecord parse(byte[] line) throws MalformedLine {
    LogRecord record;
    try (JsonParser in = JSON.createParser(line)) {
      record = record(in);
    } catch (IOException | IllegalArgumentException | DateTimeException e) {
      throw new MalformedLine("not a log entry of format " + LogLimits.FORMAT);
    }
    if (!Arrays.equals(render(record), line)) {
      throw new MalformedLine("the entry is not in the canonical encoding of format 1");
    }
    return record;
  }

  /** Returns true if the bytes start with a complete JSON object and more bytes follow. */
  static boolean isObjectThenMore(byte[] octets) {
    try (JsonParser in = JSON.createParser(octets)) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        return false;
      }
      in.skipChildren();
      return in.currentToken() == JsonToken.END_OBJECT
          && in.currentLocation().getByteOffset() < octets.length;
    } catch (IOException e) {
      return false;
    }
  }

  private static LogRecord record(JsonParser in) throws IOException {
    Map<String, Object> head = new TreeMap<>();
    Map<String, Object> body = Map.of();
    require(in.nextToken() == JsonToken.START_OBJECT);
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String key = in.currentName();
      if (in.nextToken() == JsonToken.START_OBJECT) {
        require(key.equals("body"));
        body = fields(in);
      } else {
        head.put(key, value(in));
      }
    }
    require(in.currentToken() == JsonToken.END_OBJECT);
    require(head.get("n") instanceof Long n && n > 0);
    String kind = text(head, "kind");
    LogEntry.checkKind(kind);
    String prev = text(head, "prev");
    require(prev.length() == 64 && prev.chars().allMatch(LogLines::isHex));
    Optional<String> request =
        head.containsKey("request") ? Optional.of(text(head, "request")) : Optional.empty();
    request.ifPresent(LogEntry::checkRequest);
    Instant at = Timestamp.parse(text(head, "at"));
    long n = (Long) head.getOrDefault("n", 0L);
    return new LogRecord(n, at, prev, kind, request, LogEntry.checkedBody(body));
  }

  private static Map<String, Object> fields(JsonParser in) throws IOException {
    Map<String, Object> fields = new TreeMap<>();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String key = in.currentName();
      in.nextToken();
      fields.put(key, in.currentToken() == JsonToken.START_ARRAY ? texts(in) : value(in));
    }
    require(in.currentToken() == JsonToken.END_OBJECT);
    return fields;
  }

  private static List<String> texts(JsonParser in) throws IOException {
    List<String> texts = new ArrayList<>();
    while (in.nextToken() == JsonToken.VALUE_STRING) {
      texts.add(in.getText());
    }
    require(in.currentToken() == JsonToken.END_ARRAY);
    return texts;
  }

  private static Object value(JsonParser in) throws IOException {
    return switch (in.currentToken()) {
      case VALUE_STRING -> in.getText();
      case VALUE_NUMBER_INT -> in.getLongValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> throw new IllegalArgumentException("not a string, number or boolean");
    };
  }

  private static String text(Map<String, Object> head, String key) {
    if (head.get(key) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("no string field named " + key);
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new IllegalArgumentException("not a well-formed log entry");
    }
  }

  private static boolean isHex(int c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  }

  private static void body(StringBuilder out, Map<String, Object> sorted) {
    char separator = '{';
    for (Map.Entry<String, Object> field : sorted.entrySet()) {
      out.append(separator).append('"').append(field.getKey()).append("\":");
      separator = ',';
      if (field.getValue() instanceof List<?> list) {
        list(out, list);
      } else if (field.getValue() instanceof String text) {
        quoted(out, text);
      } else {
        out.append(field.getValue());
      }
    }
    out.append(sorted.isEmpty() ? "{}" : "}");
  }

  private static void list(StringBuilder out, List<?> list) {
    out.append('[');
    for (int i = 0; i < list.size(); i++) {
      quoted(i == 0 ? out : out.append(','), (String) list.get(i));
    }
    out.append(']');
  }

  /** Returns the length of the prefix that needs no escaping, usually the whole text. */
  private static int plainLength(String text) {
    char[] all = text.toCharArray();
    for (int i = 0; i < all.length; i++) {
      char c = all[i];
      if (c < 0x20 || c > 0x7e || c == '"' || c == '\\') {
        return i;
      }
    }
    return all.length;
  }

  /**
   * Appends a JSON string. All but printable ASCII is escaped, so logs are safe to show on a
   * terminal.
   */
  private static void quoted(StringBuilder out, String text) {
    out.append('"');
    int plain = plainLength(text);
    out.append(text.substring(0, plain));
    for (int i = plain; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c >= 0x20 && c <= 0x7e) {
        out.append(c);
      } else {
        out.append("\\u");
        for (int shift = 12; shift >= 0; shift -= 4) {
          out.append(Character.forDigit((c >> shift) & 0xf, 16));
        }
      }
    }
    out.append('"');
  }
}
