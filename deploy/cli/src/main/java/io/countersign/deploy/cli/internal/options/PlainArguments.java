package io.countersign.deploy.cli.internal.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The arguments of a command that is parsed without picocli, which is slow to load. The command
 * takes the options that it knows. Nothing is reported here: a repeated, malformed or unknown
 * option stays, and picocli then parses the whole line.
 */
public final class PlainArguments {
  private final List<String> words;
  private final boolean[] taken;

  public PlainArguments(List<String> words) {
    this.words = words;
    this.taken = new boolean[words.size()];
  }

  /** Returns false for a word that may be an option, or that Java could not decode. */
  public static boolean isOperand(String word) {
    return !word.startsWith("-") && !word.contains("\ufffd");
  }

  /** Takes an option that has no value, and returns true if it was given. */
  public boolean flag(String name) {
    int at = words.indexOf(name);
    if (at >= 0) {
      taken[at] = true;
    }
    return at >= 0;
  }

  /** Takes {@code NAME VALUE} or {@code NAME=VALUE}. */
  public Optional<String> value(String name) {
    return value(name, any -> true);
  }

  /** Takes an option only if its value passes the test. */
  public Optional<String> value(String name, Predicate<String> plain) {
    for (int at = 0; at < words.size(); at++) {
      String word = words.get(at);
      boolean separate = word.equals(name) && at + 1 < words.size();
      if (separate || (word.startsWith(name) && word.startsWith("=", name.length()))) {
        String value = separate ? words.get(at + 1) : word.substring(name.length() + 1);
        if (!value.isEmpty() && isOperand(value) && plain.test(value)) {
          taken[at] = true;
          taken[separate ? at + 1 : at] = true;
          return Optional.of(value);
        }
      }
    }
    return Optional.empty();
  }

  /** Takes the operands. Call it after taking the options. */
  public List<String> operands() {
    List<String> operands = new ArrayList<>();
    for (int at = 0; at < words.size(); at++) {
      if (!taken[at] && isOperand(words.get(at))) {
        taken[at] = true;
        operands.add(words.get(at));
      }
    }
    return operands;
  }

  /** Returns true if every word was taken. */
  public boolean isConsumed() {
    for (boolean one : taken) {
      if (!one) {
        return false;
      }
    }
    return true;
  }
}
