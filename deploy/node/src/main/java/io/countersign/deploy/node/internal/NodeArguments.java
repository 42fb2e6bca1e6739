package io.countersign.deploy.node.internal;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of {@code node run --conf FILE [--parent PID]}, parsed without the command line's
 * libraries.
 *
 * @param parent id of a process whose exit halts the node, or 0 for none
 */
public record NodeArguments(String conf, long parent) {
  private static final String CONF = "--conf";
  private static final String PARENT = "--parent";

  /**
   * Takes the options in either order, with or without {@code =}. Returns empty for other commands,
   * help and mistakes, which the command line answers.
   */
  public static Optional<NodeArguments> parse(String... arguments) {
    if (arguments.length < 3 || !arguments[0].equals("node") || !arguments[1].equals("run")) {
      return Optional.empty();
    }
    Map<String, String> options = new HashMap<>();
    Iterator<String> words = List.of(arguments).listIterator(2);
    while (words.hasNext()) {
      String[] option = words.next().split("=", 2);
      String value = option.length == 2 ? option[1] : words.hasNext() ? words.next() : "";
      if (!List.of(CONF, PARENT).contains(option[0]) || options.put(option[0], value) != null) {
        return Optional.empty();
      }
    }
    String conf = options.getOrDefault(CONF, "");
    String parent = options.getOrDefault(PARENT, "0");
    return isPlain(conf) && parent.matches("[0-9]{1,18}")
        ? Optional.of(new NodeArguments(conf, Long.parseLong(parent)))
        : Optional.empty();
  }

  /** Returns false for what may be an option or a home directory, or could not be decoded. */
  private static boolean isPlain(String file) {
    return !file.isEmpty()
        && !file.startsWith("-")
        && !file.startsWith("~")
        && !file.contains("\ufffd");
  }
}
