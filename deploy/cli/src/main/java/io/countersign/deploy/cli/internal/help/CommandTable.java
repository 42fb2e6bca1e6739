package io.countersign.deploy.cli.internal.help;

import io.countersign.deploy.cli.internal.spi.CommandProviders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The rows of {@code commands.txt}: each command's place in the tree. */
final class CommandTable {
  private static final String PACKAGE = "io.countersign.deploy.cli.internal.";

  static final List<Row> ROWS = read();

  /**
   * A command or a group of commands.
   *
   * @param path its words, such as {@code [key, add]}
   * @param target a class name, or a group's summary
   */
  record Row(String heading, List<String> path, String target) {
    String name() {
      return path.get(path.size() - 1);
    }

    boolean isGroup() {
      return target.endsWith(".");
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

  /** Returns the rows directly below a path. */
  static List<Row> below(List<String> parent) {
    return ROWS.stream()
        .filter(row -> row.path().subList(0, row.path().size() - 1).equals(parent))
        .toList();
  }

  private static List<Row> read() {
    List<Row> rows = new ArrayList<>();
    String heading = "";
    for (String line : text().split("\n", -1)) {
      if (line.startsWith("[")) {
        heading = line.substring(1, line.indexOf(']'));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        String[] columns = line.split("\\|", 2);
        rows.add(new Row(heading, List.of(columns[0].strip().split(" ", -1)), columns[1].strip()));
      }
    }
    return List.copyOf(rows);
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
