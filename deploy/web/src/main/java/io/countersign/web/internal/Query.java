package io.countersign.web.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decoded parameters of a URL.
 *
 * @param values each parameter's values, in their order
 */
public record Query(Map<String, List<String>> values) {
  /**
   * Decodes a query string.
   *
   * @param raw the text after the question mark
   * @throws IllegalArgumentException if a percent sign begins no escape
   */
  static Query parse(String raw) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (String parameter : raw.split("&", -1)) {
      if (!parameter.isEmpty()) {
        String[] parts = parameter.split("=", 2);
        values
            .computeIfAbsent(decode(parts[0]), name -> new ArrayList<>())
            .add(parts.length == 1 ? "" : decode(parts[1]));
      }
    }
    return new Query(values);
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  /** Returns a parameter's first value. */
  public Optional<String> get(String name) {
    return getAll(name).stream().findFirst();
  }

  public List<String> getAll(String name) {
    return values.getOrDefault(name, List.of());
  }

  /** Returns each parameter's last value. */
  public Map<String, String> toMap() {
    Map<String, String> last = new LinkedHashMap<>();
    values.forEach((name, all) -> last.put(name, all.get(all.size() - 1)));
    return last;
  }
}
