package io.countersign.deploy.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The supported types are complete and documented. */
class SupportedApiIT {
  private static final String LIST = "docs/develop/supported-api.txt";
  private static final List<String> CLIENTS =
      List.of(
          "io.countersign.admin.AdministratorClient",
          "io.countersign.admin.ApproverClient",
          "io.countersign.client.CountersignClient",
          "io.countersign.client.ca.CertificateAuthority",
          "io.countersign.client.service.ServiceClient",
          "io.countersign.jca.CountersignProvider");
  private static final List<String> JDK_PACKAGES =
      List.of("io", "net", "nio.file", "security", "security.cert", "time", "util");

  /** The product's files outside the internal packages, by qualified name. */
  private static final Map<String, Path> SOURCES = new TreeMap<>();

  private static final List<Class<?>> PUBLIC = new ArrayList<>();
  private static final Set<String> SUPPORTED = new TreeSet<>();

  @BeforeAll
  static void findTypes() throws IOException, ClassNotFoundException {
    SUPPORTED.addAll(matches("(?m)^([^#\\s]+)", Files.readString(Path.of(LIST))));
    for (String parent : List.of("..", ".")) {
      for (Path module : Samples.list(Path.of(parent), ".*")) {
        findSources(module.resolve("src/main/java"));
      }
    }
    for (String name : SUPPORTED) {
      addIfPublic(Class.forName(name, false, SupportedApiIT.class.getClassLoader()));
    }
    assertThat(PUBLIC).extracting(Class::getName).as("the public types").containsAll(SUPPORTED);
  }

  private static void findSources(Path root) throws IOException {
    if (Files.isDirectory(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.toList()) {
          String name = root.relativize(file).toString().replace('/', '.');
          if (name.endsWith(".java") && !name.contains(".internal.")) {
            SOURCES.put(name.substring(0, name.lastIndexOf('.')), file);
          }
        }
      }
    }
  }

  private static void addIfPublic(Class<?> type) {
    if (Modifier.isPublic(type.getModifiers()) || Modifier.isProtected(type.getModifiers())) {
      PUBLIC.add(type);
      Stream.of(type.getDeclaredClasses()).forEach(SupportedApiIT::addIfPublic);
    }
  }

  @Test
  void supportedTypesExposeOnlyEachOtherAndTheJdk() {
    Set<String> exposed = new TreeSet<>();
    for (Class<?> type : PUBLIC) {
      signatures(type).stream()
          .flatMap(used -> matches("(\\w+(?:\\.[\\w$]+)+)", used.getTypeName()).stream())
          .filter(name -> !name.matches("javax?\\..*") && !isSupported(name))
          .forEach(name -> exposed.add(type.getName() + " exposes " + name));
    }

    assertThat(exposed).as("Hide these types, or add them to deploy/" + LIST).isEmpty();
  }

  private static List<Type> signatures(Class<?> type) {
    List<Type> used = new ArrayList<>(List.of(type.getGenericInterfaces()));
    Stream.ofNullable(type.getGenericSuperclass()).forEach(used::add);
    Stream.of(type.getFields()).map(Field::getGenericType).forEach(used::add);
    Stream.of(type.getMethods()).map(Method::getGenericReturnType).forEach(used::add);
    List<Executable> members = new ArrayList<>(List.of(type.getMethods()));
    Collections.addAll(members, type.getConstructors());
    for (Executable member : members) {
      Collections.addAll(used, member.getGenericParameterTypes());
      Collections.addAll(used, member.getGenericExceptionTypes());
    }
    return used;
  }

  @Test
  void theJavadocBuildsWithoutWarnings(@TempDir Path out) throws Exception {
    Path log = out.resolve("log");
    ProcessBuilder command =
        new ProcessBuilder(
            "src/dist/javadoc.sh", out.toString(), System.getProperty("java.class.path"));
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process javadoc = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();

    assertThat(javadoc.waitFor(5, TimeUnit.MINUTES)).as("javadoc ends").isTrue();
    assertThat(javadoc.exitValue()).as(Files.readString(log)).isZero();
    for (String name : SUPPORTED) {
      assertThat(out.resolve(name.replace('.', '/') + ".html")).isNotEmptyFile();
      assertThat(Files.readString(SOURCES.get(name)))
          .as("the comment of " + name)
          .containsPattern("(?m)^/\\*\\*");
    }
  }

  /** An example is a method's body, which may use the JDK and the supported types. */
  @Test
  void everyClientHasAnExampleThatCompiles(@TempDir Path out) throws IOException {
    String imports =
        Stream.concat(JDK_PACKAGES.stream().map(name -> "java." + name + ".*"), SUPPORTED.stream())
            .map(name -> "import " + name + ";")
            .collect(joining());
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-Xlint:deprecation", "-Werror"));
    Set<String> illustrated = new TreeSet<>();
    for (String name : SUPPORTED) {
      String source = Files.readString(SOURCES.get(name)).replaceAll("(?m)^ *\\*", "");
      for (String example : matches("(?s)<pre>\\{@code(.*?)}</pre>", source)) {
        String title = name.replace('.', '_') + arguments.size();
        String program =
            "%s class %s { void run() throws Exception {%s} }".formatted(imports, title, example);
        arguments.add(Files.writeString(out.resolve(title + ".java"), program).toString());
        illustrated.add(name);
      }
    }
    assertThat(illustrated).as("the types with an example").containsAll(CLIENTS);

    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exit =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(exit).as(errors.toString(UTF_8)).isZero();
  }

  private static boolean isSupported(String name) {
    return SUPPORTED.contains(name.replaceFirst("\\$.*", ""));
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
