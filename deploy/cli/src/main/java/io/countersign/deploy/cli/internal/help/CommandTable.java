package io.countersign.deploy.cli.internal.help;

import io.countersign.deploy.cli.internal.spi.CommandProviders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The rows of {@code commands.txt}: each command's place in the tree, and its earlier spelling. */
final class CommandTable {
  private static final String PACKAGE = "io.countersign.deploy.cli.internal.";

  static final List<Row> ROWS = read();

  /**
   * A command or a group of commands.
   *
   * @param path its words, such as {@code [key, add]}
   * @param target a class name, or a group's summary
   * @param current the path that the help shows. For a hidden group it is empty
   */
  record Row(String heading, List<String> path, String target, List<String> current) {
    String name() {
      return path.get(path.size() - 1);
    }

    boolean isGroup() {
      return target.endsWith(".");
    }

    boolean isAlias() {
      return !path.equals(current);
    }

    /** Returns the command's class, unless it belongs to the lab and that is not installed. */
    Optional<Class<?>> type() {
      if (target.startsWith("lab.")) {
        return CommandProviders.load().stream()
            .flatMap(provider -> provider.commands().stream())
            .filter(type -> type.getName().equals(PACKAGE + target))
            .findFirst();
      }
      try {
        return Optional.of(Class.forName(PACKAGE + target, false, Row.class.getClassLoader()));
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException("commands.txt names a class that is missing", e);
      }
    }
  }

  private CommandTable() {}

  /** Returns the rows directly below a path, aliases included. */
  static List<Row> below(List<String> parent) {
    return ROWS.stream()
        .filter(row -> row.path().subList(0, row.path().size() - 1).equals(parent))
        .toList();
  }

  private static List<Row> read() {
    Map<List<String>, Row> rows = new LinkedHashMap<>();
    List<Row> aliases = new ArrayList<>();
    String heading = "";
    for (String line : text().split("\n", -1)) {
      if (line.startsWith("[")) {
        heading = line.substring(1, line.indexOf(']'));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        String[] columns = line.split("\\|", -1);
        List<String> path = words(columns[0]);
        rows.put(path, new Row(heading, path, columns[1].strip(), path));
        if (columns.length > 2) {
          aliases.add(new Row(heading, words(columns[2]), columns[1].strip(), path));
        }
      }
    }
    for (Row alias : aliases) {
      rows.put(alias.path(), alias);
      List<String> group = alias.path().subList(0, 1);
      rows.putIfAbsent(
          group, new Row("", group, "These commands have other names now.", List.of()));
    }
    return List.copyOf(rows.values());
  }

  private static List<String> words(String column) {
    return List.of(column.strip().split(" ", -1));
  }

  private static String text() {
    try (InputStream in =
        Objects.requireNonNull(CommandTable.class.getResourceAsStream("commands.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
