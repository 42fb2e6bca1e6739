package io.countersign.deploy.node.internal.rebuilder;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.agent.internal.Builds;
import io.countersign.agent.internal.Builds.Finding;
import io.countersign.agent.internal.Builds.State;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteBuildsTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir private Path node;
  @TempDir private Path built;
  private final List<Runnable> tasks = new ArrayList<>();
  private Builds builds = Builds.NONE;

  @BeforeEach
  void configure() throws IOException {
    Files.writeString(
        node.resolve(RebuilderFile.NAME), new RebuilderFile(built, Optional.empty()).text());
    builds = new SiteBuilds(node, (_, _, _) -> Optional.empty(), tasks::add);
  }

  /** The content of each file is its name. */
  private static SigningRequest request(String name) {
    return new TestMandates(MADE, NOW).batch(name).entries().get(0);
  }

  private static FileSubject subject(String name, String content, String format) {
    return new FileSubject(
        name, content.length(), TestMandates.content(content).sha256().hex(), format, Map.of());
  }

  private Finding ask(Instant now, SigningRequest... files) {
    return builds.look(
        new Builds.Question(
            "bot",
            Octets.of(Json.write(files)).sha256(),
            MADE.ring().key(TestRing.MAIN).orElseThrow().verificationKey(),
            NOW,
            Stream.of(files).map(one -> new Builds.Wanted(one, Optional.empty())).toList(),
            now));
  }

  private Finding look(SigningRequest... files) {
    assertThat(ask(NOW, files).state()).isEqualTo(State.COMPARING);
    tasks.remove(0).run();
    return ask(NOW, files);
  }

  private void build(String path, String content) throws IOException {
    Path file = built.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    Path staged =
        Files.setLastModifiedTime(
            Files.writeString(built.resolve("staged"), content), FileTime.from(NOW));
    Files.move(staged, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private static SigningRequest tool(String directory) {
    return request("tool")
        .withSubject(
            new FileSubject(
                "tool",
                4,
                TestMandates.content("tool").sha256().hex(),
                "raw",
                Map.of("directory", directory)));
  }

  @Test
  void signedPathsMustMatchWithinOneBuild() throws IOException {
    build("1.0/x64/tool", "tool");
    assertThat(look(tool("x64"), tool("arm64")).detail()).endsWith("build of arm64/tool");
    build("1.0/arm64/tool", "other");
    build("1.0/debug/arm64/tool", "tool");
    assertThat(look(tool("arm64")).detail()).contains("arm64/tool differs");
    build("1.1/x64/tool", "other");
    build("1.1/arm64/tool", "tool");
    assertThat(look(tool("x64"), tool("arm64")).state()).isEqualTo(State.DIFFERS);
    build("1.1/x64/tool", "tool");
    assertThat(look(tool("x64"), tool("arm64")).state()).isEqualTo(State.MATCHES);
    assertThat(look(tool("arm64/../x64")).state()).isEqualTo(State.DIFFERS);
  }

  @Test
  void aBatchPassesOnceEveryFileIsBuilt() throws IOException {
    SigningRequest[] batch = {request("a.rpm"), request("b.rpm")};
    assertThat(look(batch))
        .isEqualTo(new Finding(State.MISSING, "waits for its site's build of a.rpm and 1 more"));
    build("b.rpm", "B.rpm");
    assertThat(look(batch).detail()).contains("b.rpm differs");
    build("b.rpm", "b.rpm");
    assertThat(look(batch).state()).isEqualTo(State.MISSING);
    build("1.0/a.rpm", "older");
    build("1.1/a.rpm", "a.rpm");
    assertThat(look(batch).state()).isEqualTo(State.MATCHES);
  }

  @Test
  void theRightHashInTheSubjectIsNotEnough() throws IOException {
    build("app", "app");
    build("lib", "app");

    assertThat(look(request("app").withSubject(subject("app", "app", "sigstore"))).state())
        .isEqualTo(State.MATCHES);
    for (SigningRequest untrue :
        List.of(
            request("lib").withSubject(subject("lib", "app", "sigstore")),
            request("app").withSubject(subject("lib", "app", "sigstore")),
            request("app").withSubject(subject("app", "ppa", "sigstore")),
            request("app").withSubject(subject("app", "app", "future")))) {
      assertThat(look(untrue).state()).isEqualTo(State.DIFFERS);
    }
  }

  @Test
  void onlyTheBuildersOwnDirectoryCounts() throws IOException {
    Files.createSymbolicLink(built.resolve("app"), Files.writeString(node.resolve("app"), "app"));
    assertThat(look(request("app")).state()).isEqualTo(State.MISSING);
    build("app", "app");
    Files.setPosixFilePermissions(built, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(look(request("app")).detail()).contains("chmod o-w");
    Files.writeString(node.resolve(RebuilderFile.NAME), "version = 1, builds = keys");
    assertThat(look(request("app")).detail()).contains("an absolute path");
    Files.delete(node.resolve(RebuilderFile.NAME));
    assertThat(look(request("app")).detail()).contains("--builds DIR");
  }

  @Test
  void workIsBoundedAndAnOldResultIsNotUsed() {
    for (int i = 0; i < 4 * SiteBuilds.MAX_OPEN; i++) {
      ask(NOW, request("file-" + i / 2));
    }
    assertThat(tasks).hasSize(SiteBuilds.MAX_OPEN);
    tasks.forEach(Runnable::run);

    assertThat(ask(NOW, request("file-0")).state()).isEqualTo(State.MISSING);
    assertThat(ask(NOW.plus(SiteBuilds.FORGET).plusSeconds(1), request("file-1")).state())
        .isEqualTo(State.COMPARING);
  }
}
