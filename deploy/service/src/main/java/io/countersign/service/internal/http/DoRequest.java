package io.countersign.service.internal.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.countersign.protocol.evidence.Name;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Sentence;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parsed fields of a call. An error never quotes the data. */
record DoRequest(Sentence sentence, Input input) {
  private static final JsonFactory JSON = new JsonFactory();
  private static final List<String> IN_QUERY = List.of("op", "from", "to", "type", "size", "wait");
  private static final List<String> IN_BODY =
      List.of("op", "from", "to", "type", "data", "signature", "size", "wait");
  private static final int DEFAULT_WAIT_SECONDS = 10;
  private static final int MAX_WAIT_SECONDS = 60;

  static DoRequest ofJson(byte[] body) {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser json = JSON.createParser(body)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw malformed();
      }
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        JsonToken value = json.nextToken();
        put(fields, IN_BODY, name, json.getText());
        boolean number = name.equals("size") || name.equals("wait");
        if (value != (number ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_STRING)) {
          throw ServiceException.badRequest(
              name + " must be " + (number ? "a whole number" : "a string"));
        }
      }
      if (json.nextToken() != null) {
        throw malformed();
      }
    } catch (IOException mayQuoteTheData) {
      throw malformed();
    }
    return of(fields);
  }

  /**
   * Reads a call whose data is the raw body.
   *
   * @param signature in base64
   */
  static DoRequest ofQuery(Map<String, List<String>> query, Optional<String> signature) {
    Map<String, String> fields = new HashMap<>();
    query.forEach((name, values) -> values.forEach(value -> put(fields, IN_QUERY, name, value)));
    signature.ifPresent(text -> fields.put("signature", text));
    return of(fields);
  }

  private static void put(
      Map<String, String> fields, List<String> known, String name, String value) {
    if (!known.contains(name)) {
      throw ServiceException.badRequest(
          "'%s' is not a field of a call: the policy chooses keys and mechanisms. Use only %s"
              .formatted(Name.printable(name), String.join(", ", known)));
    }
    if (fields.put(name, value) != null) {
      throw ServiceException.badRequest(name + " is given twice: remove one");
    }
  }

  private static DoRequest of(Map<String, String> fields) {
    Sentence sentence =
        new Sentence(
            Operation.parse(required(fields, "op")),
            required(fields, "from"),
            required(fields, "to"),
            required(fields, "type"));
    String signature = fields.get("signature");
    return new DoRequest(
        sentence,
        new Input(
            base64("data", fields.getOrDefault("data", "")),
            signature == null ? null : base64("signature", signature),
            number("size", fields.getOrDefault("size", "0"), Integer.MAX_VALUE),
            timeout(fields.get("wait"))));
  }

  /** Reads the seconds for which a call waits for the ring's signature. */
  static Duration timeout(@Nullable String seconds) {
    return Duration.ofSeconds(
        seconds == null ? DEFAULT_WAIT_SECONDS : number("wait", seconds, MAX_WAIT_SECONDS));
  }

  private static String required(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw ServiceException.badRequest(name + " is missing: a call has op, from, to and type");
    }
    return value;
  }

  private static int number(String name, String text, int most) {
    try {
      int value = Integer.parseInt(text);
      if (value >= 0 && value <= most) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below, like a number that is out of range.
    }
    throw ServiceException.badRequest(name + " must be a whole number from 0 to " + most);
  }

  private static byte[] base64(String name, String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw ServiceException.badRequest(
          name + " is not base64 on one line: encode it with 'base64 -w0'");
    }
  }

  private static ServiceException malformed() {
    return ServiceException.badRequest(
        "the body is not one JSON object: send {op, from, to, type, data}, or raw data with"
            + " ?op=&from=&to=&type=");
  }
}
