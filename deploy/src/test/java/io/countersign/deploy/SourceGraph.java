package io.countersign.deploy;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The product's source files, and what each refers to. Nested classes count as their file. */
final class SourceGraph {
  static final String OURS = "io.countersign.";
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private static final Pattern QUOTED =
      Pattern.compile("\"(io\\.countersign(?:\\.[a-z0-9]+)+\\.[A-Z]\\w*)");

  /** By the full name of the top-level class. */
  static final Map<String, Source> SOURCES = read();

  /**
   * One source file.
   *
   * @param refers the top-level classes that its byte code uses or its strings name
   */
  record Source(String name, String module, List<JavaClass> types, Set<String> refers, int lines) {
    String packageName() {
      return name.substring(OURS.length(), name.lastIndexOf('.'));
    }

    String simpleName() {
      return name.substring(name.lastIndexOf('.') + 1);
    }

    Path path() {
      return SourceGraph.path(module, name);
    }
  }

  private SourceGraph() {}

  static int lines(Collection<Source> sources) {
    return sources.stream().mapToInt(Source::lines).sum();
  }

  /** Returns the classes that a text names in quotation marks, as Akka's settings do. */
  static List<String> quoted(String text) {
    return QUOTED.matcher(text).results().map(match -> match.group(1)).toList();
  }

  static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, Source> read() {
    Map<String, List<JavaClass>> files =
        ArchitectureIT.CLASSES.stream()
            .filter(type -> !type.getSimpleName().equals("package-info"))
            .collect(Collectors.groupingBy(SourceGraph::topLevel));
    Map<String, Source> sources = new TreeMap<>();
    files.forEach((name, types) -> sources.put(name, source(name, types)));
    return sources;
  }

  private static Source source(String name, List<JavaClass> types) {
    String module =
        ArchitectureIT.MODULES.stream()
            .filter(one -> Files.exists(path(one, name)))
            .findFirst()
            .orElseThrow(() -> new AssertionError(name + " has no source file: run mvn clean"));
    String text = text(path(module, name));
    Set<String> refers = new TreeSet<>(quoted(text));
    for (JavaClass type : types) {
      type.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(target -> !target.isPrimitive())
          .forEach(target -> refers.add(topLevel(target)));
      // Messages are decoded by reflection over the permitted subtypes.
      if (type.isInterface()) {
        type.getSubclasses().stream()
            .filter(_ -> text.contains("sealed interface " + type.getSimpleName()))
            .forEach(subtype -> refers.add(topLevel(subtype)));
      }
    }
    return new Source(name, module, types, refers, (int) text.lines().count());
  }

  private static String topLevel(JavaClass type) {
    int nested = type.getName().indexOf('$');
    return nested < 0 ? type.getName() : type.getName().substring(0, nested);
  }

  private static Path path(String module, String name) {
    return ROOT.resolve(module + "/src/main/java/" + name.replace('.', '/') + ".java");
  }
}
