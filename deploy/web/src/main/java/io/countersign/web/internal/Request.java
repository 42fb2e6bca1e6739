package io.countersign.web.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP request whose request line and headers have arrived. Its body is read on demand.
 *
 * @param target the path and query, as they were sent
 * @param segments the decoded parts of the path, with empty ones left out and dots resolved
 * @param notes values that one route passes to the routes below it, by their type
 */
public record Request(
    String method,
    String target,
    List<String> segments,
    Query query,
    List<Map.Entry<String, String>> headers,
    Body body,
    Peer peer,
    Map<Class<?>, Object> notes) {

  /**
   * Creates a request, and parses its target into path segments and a query.
   *
   * @throws IllegalArgumentException if a percent sign in the target begins no escape
   */
  public static Request of(
      String method, String target, List<Map.Entry<String, String>> headers, Body body, Peer peer) {
    String[] parts = target.split("\\?", 2);
    List<String> segments = new ArrayList<>();
    for (String raw : parts[0].split("/", -1)) {
      String segment = URLDecoder.decode(raw.replace("+", "%2B"), StandardCharsets.UTF_8);
      if (segment.equals("..") && !segments.isEmpty()) {
        segments.remove(segments.size() - 1);
      } else if (!List.of("", ".", "..").contains(segment)) {
        segments.add(segment);
      }
    }
    Query query = Query.parse(parts.length == 1 ? "" : parts[1]);
    return new Request(method, target, List.copyOf(segments), query, headers, body, peer, Map.of());
  }

  public boolean isGet() {
    return method.equals("GET");
  }

  public boolean isPost() {
    return method.equals("POST");
  }

  /** Returns the path, not decoded. */
  public String path() {
    int mark = target.indexOf('?');
    return mark < 0 ? target : target.substring(0, mark);
  }

  /** Returns a header's first value. */
  public Optional<String> header(String name) {
    for (Map.Entry<String, String> header : headers) {
      if (header.getKey().equalsIgnoreCase(name)) {
        return Optional.of(header.getValue());
      }
    }
    return Optional.empty();
  }

  /** Returns all values of a header, in their order. */
  public List<String> headers(String name) {
    return headers.stream()
        .filter(header -> header.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns the body's media type in lower case, without parameters such as the charset. */
  public String mediaType() {
    return header("Content-Type")
        .map(type -> type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))
        .orElse(body.isEmpty() ? "none/none" : Reply.BYTES);
  }

  public Request withMethod(String other) {
    return new Request(other, target, segments, query, headers, body, peer, notes);
  }

  /** Returns this request with a value that later routes can read with {@link #note}. */
  public Request withNote(Object note) {
    Map<Class<?>, Object> all = new HashMap<>(notes);
    all.put(note.getClass(), note);
    return new Request(method, target, segments, query, headers, body, peer, all);
  }

  public <T> Optional<T> note(Class<T> type) {
    return Optional.ofNullable(type.cast(notes.get(type)));
  }
}
