package io.countersign.deploy.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cache of parsed samples, because parsing them for each input would dominate the run. Entries
 * are keyed by array identity.
 */
@SuppressWarnings("IdentityHashMapUsage") // The maps are private to this class.
final class Samples {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ObjectMapper CBOR = new CBORMapper();

  private final ObjectMapper mapper;
  private final int head;
  private final List<byte[]> all;
  private final Map<byte[], JsonNode> trees = new IdentityHashMap<>();
  private final Map<byte[], List<byte[]>> lines = new IdentityHashMap<>();
  private final Map<byte[], List<String>> words = new IdentityHashMap<>();

  Samples(Form form, List<byte[]> all) {
    this.mapper = form == Form.MESSAGE ? CBOR : JSON;
    this.head = form == Form.MESSAGE || form == Form.TYPED ? 1 : 0;
    this.all = all;
    for (byte[] sample : all) {
      switch (form) {
        case JSON, TYPED, MESSAGE -> keepTree(sample);
        case LINES -> {
          lines.put(sample, split(sample));
          lines(sample).forEach(this::keepTree);
        }
        case TEXT -> words.put(sample, parts(new String(sample, StandardCharsets.ISO_8859_1)));
        case OCTETS -> {}
      }
    }
  }

  private void keepTree(byte[] octets) {
    read(octets).ifPresent(tree -> trees.put(octets, tree));
  }

  private Optional<JsonNode> read(byte[] octets) {
    if (octets.length <= head) {
      return Optional.empty();
    }
    try {
      return Optional.of(mapper.readTree(octets, head, octets.length - head));
    } catch (IOException e) {
      return Optional.empty(); // Not every sample is well formed, nor every line of one.
    }
  }

  List<byte[]> all() {
    return all;
  }

  /** Returns a private copy of the parse tree of a sample or line; empty if it has none. */
  Optional<JsonNode> tree(byte[] of) {
    JsonNode known = trees.get(of);
    return known == null ? read(of) : Optional.of(known.deepCopy());
  }

  /** Returns the sample with its parse tree replaced. */
  byte[] with(byte[] of, JsonNode tree) throws IOException {
    ByteArrayOutputStream made = new ByteArrayOutputStream(of.length);
    made.write(of, 0, head);
    mapper.writeValue(made, tree);
    return made.toByteArray();
  }

  /** Returns a sample's lines without line terminators. */
  List<byte[]> lines(byte[] sample) {
    return new ArrayList<>(lines.getOrDefault(sample, List.of()));
  }

  private static List<byte[]> split(byte[] sample) {
    List<byte[]> lines = new ArrayList<>();
    for (String line : new String(sample, StandardCharsets.ISO_8859_1).split("\n", -1)) {
      lines.add(line.getBytes(StandardCharsets.ISO_8859_1));
    }
    return lines;
  }

  /** Splits a sample into words and single punctuation marks. */
  List<String> parts(byte[] sample) {
    return new ArrayList<>(words.getOrDefault(sample, List.of()));
  }

  private static List<String> parts(String text) {
    List<String> parts = new ArrayList<>();
    int begin = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      boolean mark =
          !(c >= 'a' && c <= 'z'
              || c >= 'A' && c <= 'Z'
              || c >= '0' && c <= '9'
              || c == '_'
              || c == '-');
      if (mark) {
        if (at > begin) {
          parts.add(text.substring(begin, at));
        }
        parts.add(String.valueOf(c));
        begin = at + 1;
      }
    }
    parts.add(text.substring(begin));
    return parts;
  }
}
