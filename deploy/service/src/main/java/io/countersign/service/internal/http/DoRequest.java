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
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parsed fields of a call. An error never quotes the data.
 *
 * @param items the inputs of a batch, which replace {@code input}; otherwise empty
 */
record DoRequest(Sentence sentence, Input input, List<Input> items) {
  private static final JsonFactory JSON = new JsonFactory();
  private static final List<String> IN_QUERY =
      List.of("op", "from", "to", "type", "context", "size", "wait");
  private static final List<String> IN_BODY =
      List.of("op", "from", "to", "type", "data", "context", "signature", "size", "wait", "items");
  private static final Set<Operation> PROTECTING =
      Set.of(Operation.ENCRYPT, Operation.SIGN, Operation.MAC);
  private static final List<String> IN_ITEM = List.of("data", "context", "signature", "size");

  /** Stands for an absent field, which only its identity tells from an empty one. */
  private static final byte[] NO_DATA = new byte[0];

  private static final int MAX_ITEMS = 250;

  /** Every context of this size fits into a query, so raw calls can open what JSON calls made. */
  private static final int MAX_CONTEXT_BYTES = 256;

  /** More than such a context takes in JSON. */
  static final int CONTEXT_ROOM = 2 * MAX_CONTEXT_BYTES;

  private static final int DEFAULT_WAIT_SECONDS = 10;
  private static final int MAX_WAIT_SECONDS = 60;

  static DoRequest ofJson(byte[] body) {
    Map<String, String> fields = new HashMap<>();
    List<Input> items = List.of();
    try (JsonParser json = JSON.createParser(body)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw malformed();
      }
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        if (name.equals("items")) {
          put(fields, IN_BODY, name, "");
          items = items(json);
        } else {
          read(json, fields, IN_BODY, name);
        }
      }
      if (json.nextToken() != null) {
        throw malformed();
      }
    } catch (IOException mayQuoteTheData) {
      throw malformed();
    }
    if (!items.isEmpty() && IN_ITEM.stream().anyMatch(fields::containsKey)) {
      throw ServiceException.badRequest(
          "a batch has no data, context, signature or size of its own: put them into each item");
    }
    return of(fields, items);
  }

  boolean protects() {
    return PROTECTING.contains(sentence.op());
  }

  boolean takesData() {
    return sentence.op() != Operation.RANDOM && sentence.op() != Operation.DATA_KEY;
  }

  /** Refuses a JSON call that lacks its data, as it does after an undefined variable. */
  @SuppressWarnings("ReferenceEquality") // Empty data that was sent is equal, and not the same.
  void requireData() {
    if (!takesData()) {
      return;
    }
    List<Input> inputs = items.isEmpty() ? List.of(input) : items;
    for (int i = 0; i < inputs.size(); i++) {
      if (inputs.get(i).data() == NO_DATA) {
        ServiceException missing =
            ServiceException.badRequest(
                "data is missing: give it in base64, or as \"\" if there are no bytes");
        throw items.isEmpty() ? missing : missing.inItem(i);
      }
    }
  }

  private static void read(
      JsonParser json, Map<String, String> fields, List<String> known, String name)
      throws IOException {
    JsonToken value = json.nextToken();
    put(fields, known, name, json.getText());
    boolean number = name.equals("size") || name.equals("wait");
    if (value != (number ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_STRING)) {
      throw ServiceException.badRequest(
          name + " must be " + (number ? "a whole number" : "a string"));
    }
  }

  private static List<Input> items(JsonParser json) throws IOException {
    List<Input> items = new ArrayList<>();
    boolean array = json.nextToken() == JsonToken.START_ARRAY;
    while (array && json.nextToken() == JsonToken.START_OBJECT) {
      if (items.size() == MAX_ITEMS) {
        throw ServiceException.tooLarge("a batch has at most " + MAX_ITEMS + " items: split it");
      }
      try {
        Map<String, String> fields = new HashMap<>();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
          read(json, fields, IN_ITEM, name);
        }
        items.add(inputOf(fields));
      } catch (ServiceException e) {
        throw e.inItem(items.size());
      }
    }
    if (items.isEmpty() || json.currentToken() != JsonToken.END_ARRAY) {
      throw ServiceException.badRequest("items must be an array of 1 to " + MAX_ITEMS + " objects");
    }
    return items;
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
    return of(fields, List.of());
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

  private static DoRequest of(Map<String, String> fields, List<Input> items) {
    Sentence sentence =
        new Sentence(
            Operation.parse(required(fields, "op")),
            required(fields, "from"),
            required(fields, "to"),
            required(fields, "type"));
    return new DoRequest(sentence, inputOf(fields), items);
  }

  private static Input inputOf(Map<String, String> fields) {
    String signature = fields.get("signature");
    String data = fields.get("data");
    return new Input(
        data == null ? NO_DATA : base64("data", data),
        signature == null ? null : base64("signature", signature),
        number("size", fields.getOrDefault("size", "0"), Integer.MAX_VALUE),
        timeout(fields.get("wait")),
        context(fields.get("context")));
  }

  /** An empty context is refused: it would bind nothing, and usually is an unset variable. */
  private static byte[] context(@Nullable String text) {
    if (text == null) {
      return new byte[0];
    }
    byte[] context = base64("context", text);
    if (context.length == 0 || context.length > MAX_CONTEXT_BYTES) {
      throw ServiceException.badRequest(
          "a context has 1 to " + MAX_CONTEXT_BYTES + " bytes: give an id, or the hash of more");
    }
    return context;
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
