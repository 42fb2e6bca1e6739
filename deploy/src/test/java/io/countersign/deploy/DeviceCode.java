package io.countersign.deploy;

import static io.countersign.deploy.SourceGraph.OURS;
import static io.countersign.deploy.SourceGraph.ROOT;
import static io.countersign.deploy.SourceGraph.SOURCES;

import io.countersign.deploy.SourceGraph.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The source files that a device's start-up refers to, directly or through others. */
final class DeviceCode {
  static final String LIST = "deploy/acceptance/device-boundary.txt";

  private final Map<String, String> reachedFrom = new HashMap<>();

  DeviceCode() {
    Deque<String> open = new ArrayDeque<>(roots());
    open.forEach(root -> reachedFrom.put(root, ""));
    while (!open.isEmpty()) {
      Source from = SOURCES.get(open.remove());
      for (String name : from.refers()) {
        Source to = SOURCES.get(name);
        if (to != null && reachedFrom.putIfAbsent(name, from.name()) == null) {
          open.add(name);
        }
      }
    }
  }

  /** Returns the rest of each line of the list that starts with the word. */
  static List<String> listed(String word) {
    return SourceGraph.text(ROOT.resolve(LIST))
        .lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length()).strip())
        .toList();
  }

  List<Source> sources() {
    return SOURCES.values().stream().filter(this::contains).toList();
  }

  boolean contains(Source source) {
    return reachedFrom.containsKey(source.name());
  }

  /** Returns a shortest chain of references to a file. */
  String chainTo(Source source) {
    String from = reachedFrom.get(source.name());
    return (from.isEmpty() ? "" : chainTo(SOURCES.get(from)) + " > ") + source.simpleName();
  }

  /** Returns the main class, and the classes that libraries load by name. */
  private static List<String> roots() {
    List<String> roots = new ArrayList<>(List.of(OURS + "deploy.node.DeviceMain"));
    for (String module : ArchitectureIT.MODULES) {
      Path resources = ROOT.resolve(module + "/src/main/resources");
      Path defaults = resources.resolve("reference.conf");
      // AkkaClassLoader hides the coordinator's defaults from all other nodes.
      if (Files.exists(defaults) && !module.equals("coordinator")) {
        roots.addAll(SourceGraph.quoted(SourceGraph.text(defaults)));
      }
      roots.addAll(providers(resources.resolve("META-INF/services")));
    }
    return roots;
  }

  /** Our own services are left out: they start the crypto service and the lab's commands. */
  private static List<String> providers(Path services) {
    if (Files.notExists(services)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(services)) {
      return files
          .filter(file -> !file.getFileName().toString().startsWith(OURS))
          .flatMap(file -> SourceGraph.text(file).lines())
          .filter(line -> line.startsWith(OURS))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
