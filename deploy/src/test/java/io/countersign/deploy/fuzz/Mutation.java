package io.countersign.deploy.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Produces almost valid inputs by making one to four changes to a sample: in its parse tree if it
 * has one, otherwise in its bytes. Deterministic for a given seed.
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // Cases leave the switch early.
final class Mutation {
  private static final int[] EDGES = {0, 1, 0x7f, 0x80, 0xff, 0x20, 0x22, 0x5b, 0x7b, 0xf6, 0xf7};
  private static final String[] WORDS = {
    "",
    "\0",
    "a".repeat(5000),
    "..",
    "/etc/passwd",
    "-1",
    "1e999",
    "\u202e",
    "\ud800",
    "null",
    "${a}",
    "9223372036854775808",
    "%s%n",
    "ab".repeat(32),
    "00",
    "[[[[",
    "\n",
    "a.b.c",
    "é"
  };
  private static final int DEEP = 900;

  private final Form form;
  private final Samples samples;
  private final Random random;

  Mutation(Form form, List<byte[]> samples, Random random) {
    this.form = form;
    this.samples = new Samples(form, samples);
    this.random = random;
  }

  byte[] next() {
    byte[] octets = any(samples.all());
    int whole = 0;
    int single = 0;
    for (int i = random.nextInt(4); i >= 0; i--) {
      if (random.nextInt(4) > 0) {
        whole++;
      } else {
        single++;
      }
    }
    octets = whole == 0 ? octets : changed(octets, whole);
    for (int i = 0; i < single; i++) {
      octets = octets(octets);
    }
    return octets;
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private byte[] changed(byte[] octets, int times) {
    return switch (form) {
      case JSON, TYPED, MESSAGE -> tree(octets, times);
      case LINES -> lines(octets, times);
      case TEXT -> text(octets, times);
      case OCTETS -> octets(octets);
    };
  }

  private byte[] octets(byte[] from) {
    if (from.length == 0) {
      return new byte[] {(byte) random.nextInt()};
    }
    int at = random.nextInt(from.length);
    int length = Math.min(from.length - at, 1 + random.nextInt(16));
    byte[] same = from.clone();
    switch (random.nextInt(8)) {
      case 0:
        same[at] ^= (byte) (1 << random.nextInt(8));
        return same;
      case 1:
        same[at] = (byte) EDGES[random.nextInt(EDGES.length)];
        return same;
      case 2:
        Arrays.fill(same, at, at + length, (byte) EDGES[random.nextInt(EDGES.length)]);
        return same;
      case 3:
        return Arrays.copyOf(from, at);
      case 4:
        return joined(from, at, new byte[0], at + length);
      case 5:
        return joined(from, at, Arrays.copyOfRange(from, at, at + length), at);
      case 6:
        byte[] other = any(samples.all());
        return joined(from, at, Arrays.copyOfRange(other, other.length / 2, other.length), at);
      default:
        return joined(from, at, word(), at + random.nextInt(2) * length);
    }
  }

  private byte[] word() {
    return WORDS[random.nextInt(WORDS.length)].getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] joined(byte[] from, int to, byte[] middle, int rest) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(from, 0, to);
    all.writeBytes(middle);
    all.write(from, rest, from.length - rest);
    return all.toByteArray();
  }

  /** Replaces, repeats or removes tokens. */
  private byte[] text(byte[] from, int times) {
    List<String> parts = samples.parts(from);
    for (int i = 0; i < times && !parts.isEmpty(); i++) {
      int at = random.nextInt(parts.size());
      String part = parts.get(at);
      parts.set(
          at,
          switch (random.nextInt(4)) {
            case 0 -> "";
            case 1 -> part + part;
            case 2 -> any(parts);
            default -> new String(word(), StandardCharsets.ISO_8859_1);
          });
    }
    return String.join("", parts).getBytes(StandardCharsets.ISO_8859_1);
  }

  private byte[] lines(byte[] from, int times) {
    List<byte[]> lines = samples.lines(from);
    for (int i = 0; i < times && !lines.isEmpty(); i++) {
      int at = random.nextInt(lines.size());
      switch (random.nextInt(4)) {
        case 0 -> lines.remove(at);
        case 1 -> lines.add(at, any(lines));
        case 2 -> Collections.swap(lines, at, random.nextInt(lines.size()));
        default -> lines.set(at, tree(lines.get(at), 1));
      }
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream(from.length);
    for (int i = 0; i < lines.size(); i++) {
      if (i > 0) {
        all.write('\n');
      }
      all.writeBytes(lines.get(i));
    }
    return all.toByteArray();
  }

  /** Replaces, removes, duplicates or moves values of the tree, keeping the rest well formed. */
  private byte[] tree(byte[] from, int times) {
    Optional<JsonNode> root = samples.tree(from);
    if (root.isEmpty()) {
      return octets(from);
    }
    for (int i = 0; i < times; i++) {
      List<JsonNode> inner = new ArrayList<>();
      gather(root.get(), inner);
      if (inner.isEmpty()) {
        return octets(from);
      }
      change(any(inner), inner);
    }
    try {
      return samples.with(from, root.get());
    } catch (IOException e) {
      return octets(from); // Lone surrogates have no UTF-8.
    }
  }

  private static void gather(JsonNode node, List<JsonNode> inner) {
    if (node.isContainerNode() && node.size() > 0) {
      inner.add(node);
      node.forEach(child -> gather(child, inner));
    }
  }

  private void change(JsonNode in, List<JsonNode> inner) {
    int at = random.nextInt(in.size());
    boolean out = random.nextInt(8) == 0;
    if (in instanceof ObjectNode object) {
      List<String> names = new ArrayList<>();
      object.fieldNames().forEachRemaining(names::add);
      String name = names.get(at);
      if (out) {
        object.remove(name);
      } else {
        object.set(random.nextInt(16) == 0 ? name + "x" : name, value(object.get(name), inner));
      }
    } else if (in instanceof ArrayNode array) {
      if (out) {
        array.remove(at);
      } else if (random.nextBoolean()) {
        array.insert(at, array.get(at).deepCopy());
      } else {
        array.set(at, value(array.get(at), inner));
      }
    }
  }

  private JsonNode value(JsonNode before, List<JsonNode> inner) {
    JsonNodeFactory make = JsonNodeFactory.instance;
    return switch (random.nextInt(12)) {
      case 0 -> make.nullNode();
      case 1 -> make.numberNode(random.nextInt(5) - 2);
      case 2 -> make.numberNode(random.nextBoolean() ? Long.MAX_VALUE : Long.MIN_VALUE);
      case 3 -> make.numberNode(BigInteger.ONE.shiftLeft(random.nextInt(200)));
      case 4 -> make.numberNode(random.nextDouble());
      case 5 -> make.booleanNode(random.nextBoolean());
      case 6 -> make.textNode(WORDS[random.nextInt(WORDS.length)]);
      case 7 -> make.binaryNode(new byte[random.nextInt(70)]);
      case 8 -> random.nextBoolean() ? make.arrayNode() : make.objectNode();
      case 9 -> {
        JsonNode other = any(inner);
        List<JsonNode> values = new ArrayList<>();
        other.forEach(values::add);
        yield values.isEmpty() ? before : any(values).deepCopy();
      }
      case 10 -> random.nextInt(50) == 0 ? deep(make) : make.arrayNode().add(before.deepCopy());
      default -> near(before, make);
    };
  }

  private static JsonNode deep(JsonNodeFactory make) {
    ArrayNode inside = make.arrayNode();
    for (int i = 0; i < DEEP; i++) {
      ArrayNode outside = make.arrayNode();
      outside.add(inside);
      inside = outside;
    }
    return inside;
  }

  /** Returns a slightly different value of the same type. */
  private JsonNode near(JsonNode before, JsonNodeFactory make) {
    try {
      if (before.isNumber()) {
        return make.numberNode(before.asLong() + random.nextInt(3) - 1);
      }
      if (before.isBinary()) {
        return make.binaryNode(octets(before.binaryValue()));
      }
      if (before.isTextual()) {
        byte[] changed = octets(before.textValue().getBytes(StandardCharsets.ISO_8859_1));
        return make.textNode(new String(changed, StandardCharsets.ISO_8859_1));
      }
      return before;
    } catch (IOException e) {
      return before;
    }
  }
}
