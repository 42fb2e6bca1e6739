package io.countersign.service.internal.policy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * A strict reader of one object in a policy. Unlike the reader of {@code node.conf}, it names the
 * line of each problem and suggests a spelling. A bad value is reported and read as absent.
 */
final class Block {
  private final ConfigObject object;
  private final int line;
  private final Findings findings;
  private final Set<String> known = new TreeSet<>();

  Block(ConfigObject object, int line, Findings findings) {
    this.object = object;
    this.line = Math.max(1, line);
    this.findings = findings;
  }

  int line() {
    return line;
  }

  boolean has(String key) {
    known.add(key);
    return object.containsKey(key);
  }

  /** Reports a problem on the line of a key, or on that of this block if the key is absent. */
  void problem(String key, String problem) {
    findings.add(lineOf(key), problem);
  }

  private int lineOf(String key) {
    ConfigValue value = object.get(key);
    return value == null ? line : value.origin().lineNumber();
  }

  void require(String... keys) {
    for (String key : keys) {
      if (!has(key)) {
        problem(key, key + " is missing");
      }
    }
  }

  /** Returns the keys, for a block in which they are names. */
  List<String> names() {
    return object.keySet().stream().sorted().toList();
  }

  Optional<String> text(String key) {
    return read(key, "one word or quoted text", (value, path) -> value.getString(path));
  }

  Optional<String> name(String key) {
    return text(key).filter(text -> isName(key, text));
  }

  boolean isName(String key, String text) {
    if (!Words.isName(text)) {
      problem(key, Words.quoted(text) + " is not a name: use " + Words.NAME_RULE);
    }
    return Words.isName(text);
  }

  /** Reads one text, or a list of them. */
  List<String> texts(String key) {
    return read(
            key,
            "a word or a list such as [a, b]",
            (value, path) ->
                value.getValue(path).valueType() == ConfigValueType.LIST
                    ? value.getStringList(path)
                    : List.of(value.getString(path)))
        .orElse(List.of());
  }

  /** Like {@link #texts}, but the key must be present and its list not empty. */
  List<String> oneOrMore(String key) {
    require(key);
    if (object.get(key) instanceof ConfigList list && list.isEmpty()) {
      problem(key, key + " is empty: name at least one, or remove the rule");
    }
    return texts(key).stream().distinct().toList();
  }

  boolean flag(String key, boolean otherwise) {
    return read(key, "true or false", (value, path) -> value.getBoolean(path)).orElse(otherwise);
  }

  Optional<Long> size(String key) {
    return read(key, "a size such as 512 or 4 MiB", (value, path) -> value.getBytes(path));
  }

  Duration duration(String key, Duration otherwise, Duration most) {
    Optional<Duration> given =
        read(key, "a duration such as 5 minutes", (value, path) -> value.getDuration(path));
    if (given.isEmpty()) {
      return otherwise;
    }
    if (!given.get().isZero() && text(key).orElse("").matches("[0-9. ]+")) {
      problem(key, key + " needs a unit, as in 5 minutes");
    } else if (given.get().isNegative() || given.get().compareTo(most) > 0) {
      problem(key, key + " must be 0 to " + most.toHours() + " hours");
    }
    return given.get();
  }

  /** Finds the constant that a word of this key names, or reports it. */
  <E extends Enum<E>> Optional<E> constant(String key, String word, E[] constants) {
    Optional<E> found = Words.find(constants, word);
    if (found.isEmpty()) {
      unknown(key, key, word, Words.all(constants));
    }
    return found;
  }

  void unknown(String key, String noun, String word, Collection<String> choices) {
    problem(key, "unknown " + noun + " " + Words.quoted(word) + Spelling.advice(word, choices));
  }

  /** Returns an inner block, which is empty if the key is absent. */
  Block block(String key) {
    return new Block(
        read(key, "a block { ... }", (value, path) -> value.getObject(path))
            .orElseGet(() -> ConfigValueFactory.fromMap(Map.of())),
        lineOf(key),
        findings);
  }

  List<Block> blocks(String key) {
    List<Block> all = new ArrayList<>();
    read(key, "a list of blocks [ { ... } ]", (value, path) -> value.getObjectList(path))
        .ifPresent(list ->
            list.forEach(one -> all.add(new Block(one, one.origin().lineNumber(), findings))));
    return all;
  }

  /** Reports the keys that were never asked for. */
  void close() {
    names().stream()
        .filter(key -> !known.contains(key))
        .forEach(key -> unknown(key, "setting", key, known));
  }

  private <T> Optional<T> read(String key, String form, BiFunction<Config, String, T> getter) {
    if (!has(key)) {
      return Optional.empty();
    }
    try {
      return Optional.of(getter.apply(object.toConfig(), ConfigUtil.joinPath(key)));
    } catch (ConfigException | IllegalArgumentException e) {
      problem(key, key + " must be " + form);
      return Optional.empty();
    }
  }
}
