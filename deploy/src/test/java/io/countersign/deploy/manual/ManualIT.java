package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the manual and the sources refer only to things that the repository has. */
class ManualIT {
  private static final Path ROOT = repositoryRoot();
  private static final Path README = ROOT.resolve("README.md");
  private static final Path DOCS = ROOT.resolve("deploy/docs");

  /** Types of other projects that the manual names and no source file imports. */
  private static final Set<String> FOREIGN =
      Set.of("MsiDigitalSignatureEx", "SignWith", "ValidFor", "EventSource", "JacksonMigration");

  @Test
  void everyLinkResolves() throws IOException {
    assertThat(Links.broken(README, DOCS)).isEmpty();
  }

  @Test
  void theLinkCheckFindsEachKindOfBrokenLink(@TempDir Path root) throws IOException {
    Path docs = Files.createDirectory(root.resolve("docs"));
    Files.writeString(root.resolve("pom.xml"), "");
    Files.writeString(docs.resolve("a.md"), "# A node's `log`\n```\n# Comment\n[x](code)\n```\n");
    Path readme =
        Files.writeString(
            root.resolve("README.md"),
            "[1](docs/a.md#a-nodes-log) [2](docs/b.md) [3](docs/a.md#comment) [4](pom.xml)");

    assertThat(Links.broken(readme, docs))
        .containsExactly(
            readme + ": docs/b.md: no such file",
            readme + ": docs/a.md#comment: no such heading",
            readme + ": pom.xml: outside the manual");
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    String index = Files.readString(DOCS.resolve("README.md"));

    assertThat(Links.pages(README, DOCS))
        .filteredOn(
            page -> !page.endsWith("README.md") && !page.startsWith(DOCS.resolve("decisions")))
        .filteredOn(page -> !index.contains("](" + DOCS.relativize(page) + ")"))
        .isEmpty();
  }

  @Test
  void everyGuideHasACheckAndIsFollowedByAScript() throws IOException {
    StringBuilder scripts = new StringBuilder();
    for (Path script : files(".*\\.sh")) {
      if (script.startsWith(ROOT.resolve("deploy/acceptance"))) {
        scripts.append(Files.readString(script).replaceAll("(?m)^\\s*#.*", ""));
      }
    }

    assertThat(Links.pages(README, DOCS))
        .filteredOn(page -> page.startsWith(DOCS.resolve("guides")))
        .isNotEmpty()
        .allSatisfy(guide -> {
          String text = Files.readString(guide);
          assertThat(text.lines()).contains("```console", "## Check");
          assertThat(scripts.indexOf(guide.getFileName().toString()))
              .withFailMessage("no script of deploy/acceptance follows it")
              .isNotNegative();
        });
  }

  @Test
  void everyClassThatAPageNamesExists() throws IOException {
    Set<String> known = new HashSet<>(FOREIGN);
    List<Path> sources = files(".*\\.java");
    for (Path source : sources) {
      String code = Files.readString(source);
      known.addAll(all("\\b(?:class|interface|record|enum) ([A-Z]\\w*)", code));
      known.addAll(all("(?m)^import [\\w.]+\\.([A-Z]\\w*);", code));
    }
    List<String> missing = new ArrayList<>();
    for (Path page : Links.pages(README, DOCS)) {
      if (page.endsWith("release-notes.md")) {
        continue; // It must name the types that a release has removed.
      }
      String text = Links.prose(page);
      // In these two pages even a single capitalised word in a code span is a class.
      boolean mapsCode = page.endsWith("architecture.md") || page.endsWith("capabilities.md");
      String name = mapsCode ? "[A-Z][a-z]\\w+" : "[A-Z][a-z]+[A-Z][a-z]\\w*";
      for (String type : all("`(?:[a-z]+\\.)*(" + name + ")(?:[.#]\\w+)*`", text)) {
        if (!known.contains(type)) {
          missing.add(ROOT.relativize(page) + ": " + type);
        }
      }
      for (String type : all("`(io\\.countersign(?:\\.[a-z]+)+\\.[A-Z]\\w+)", text)) {
        if (sources.stream().noneMatch(file -> file.endsWith(type.replace('.', '/') + ".java"))) {
          missing.add(ROOT.relativize(page) + ": " + type);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void everyPathThatAPageNamesExists() throws IOException {
    String modules = "protocol|signing-device|authorizing-agent|coordinator|deploy|\\.ci";
    List<Path> scripts = files(".*\\.sh");
    List<String> missing = new ArrayList<>();
    for (Path page : Links.pages(README, DOCS)) {
      String text = Files.readString(page);
      for (String path : all("(?<![\\w/.-])((?:" + modules + ")/[\\w/.@-]*\\w)", text)) {
        if (!path.matches(".*(/target\\b|NAME).*") && !Files.exists(ROOT.resolve(path))) {
          missing.add(ROOT.relativize(page) + ": " + path);
        }
      }
      for (String script : all("[` ]([a-z][\\w/-]*\\.sh)`", text)) {
        if (!script.contains("NAME") && scripts.stream().noneMatch(file -> file.endsWith(script))) {
          missing.add(ROOT.relativize(page) + ": " + script);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void everyDocumentThatAFileNamesExists() throws IOException {
    List<Path> documents = files(".*\\.md");
    List<String> missing = new ArrayList<>();
    for (Path file : files(".*\\.(java|md|sh|conf|xml|json|sql|yaml|service|py)|countersign")) {
      if (file.endsWith("ManualIT.java")) {
        continue;
      }
      // Some test inputs are deliberately not UTF-8.
      List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
      String text = String.join("\n", lines.stream().filter(line -> line.contains(".md")).toList());
      for (String page : all("\\bdocs/([\\w/-]+\\.md)\\b", text)) {
        if (!Files.exists(DOCS.resolve(page))) {
          missing.add(ROOT.relativize(file) + ": docs/" + page);
        }
      }
      for (String name : all("(?<![\\w$.-])(\\w[\\w-]*\\.md)\\b", text)) {
        if (documents.stream().noneMatch(document -> document.endsWith(name))) {
          missing.add(ROOT.relativize(file) + ": " + name);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void everyCapabilityNamesStepsThatCiRuns() throws IOException {
    Set<String> run = new HashSet<>();
    String table = Files.readString(ROOT.resolve(".ci/checks"));
    for (String name : all("(?m)^\\w.* scenario (\\S+)$", table)) {
      String scenario =
          Files.readString(ROOT.resolve("deploy/acceptance/scenarios/" + name + ".sh"));
      String list = all("(?m)^steps=\\(([^)]+)", scenario).iterator().next();
      all("(\\S+)", list).forEach(step -> run.add(name + "/" + step));
    }
    run.addAll(all("(?m)^\\w+ +\\S+ +apart +(\\S+)$", table));
    Set<String> rows =
        all(
            "(?m)^\\| ([A-Z]\\d+ \\|.*) \\|$",
            Files.readString(DOCS.resolve("develop/capabilities.md")));

    assertThat(rows)
        .isNotEmpty()
        .allSatisfy(row ->
            assertThat(all("`([^`]+)`", row.substring(row.lastIndexOf('|'))))
                .as(row)
                .isNotEmpty()
                .isSubsetOf(run));
  }

  @Test
  void theTestKitsExampleIsTheOneThatIsTested() throws IOException {
    String source =
        Files.readString(
            ROOT.resolve("deploy/src/test/java/io/countersign/deploy/manual/LoseADeviceTest.java"));

    assertThat(DOCS.resolve("examples/testkit/src/test/java/LoseADeviceTest.java"))
        .hasContent(source.substring(source.indexOf("import ")));
  }

  private static Set<String> all(String regex, String text) {
    return new TreeSet<>(
        Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList());
  }

  /** Returns the files with a matching name, except build output and a release's frozen samples. */
  static List<Path> files(String name) throws IOException {
    Pattern wanted = Pattern.compile(name);
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            boolean skipped =
                !directory.equals(ROOT)
                    && directory
                        .getFileName()
                        .toString()
                        .matches("target|node_modules|released|\\.(?!ci$|github$).*");
            return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (wanted.matcher(file.getFileName().toString()).matches()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }

  static Path repositoryRoot() {
    for (Path path = Path.of("").toAbsolutePath(); path != null; path = path.getParent()) {
      if (Files.isDirectory(path.resolve("deploy/docs"))) {
        return path;
      }
    }
    throw new IllegalStateException("run this test inside the repository");
  }
}
