package io.countersign.admin.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.OutputFile.Existing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutputFileIT {
  private static final Octets RESULT = Octets.of("result".getBytes(StandardCharsets.US_ASCII));

  @TempDir private Path folder = Path.of("");

  @Test
  void refusesEveryNameOfAnInputEvenWhenForced() throws IOException {
    Path input = Files.writeString(folder.resolve("document"), "the only copy");
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("document"));
    Path hardLink = Files.createLink(folder.resolve("hard"), input);
    Path detour = Files.createSymbolicLink(folder.resolve("here"), folder).resolve("document");

    for (Path output : List.of(input, link, hardLink, detour)) {
      for (Path named : List.of(input, link)) {
        assertThatThrownBy(() -> OutputFile.of(output.toString(), Existing.REPLACE, List.of(named)))
            .hasMessageContaining("is the same file as the input " + named);
      }
    }
    assertThat(input).hasContent("the only copy");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aCopyOfAProgramIsExecutable() throws Exception {
    Path program = Files.writeString(folder.resolve("program"), "code");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path copy = folder.resolve("copy");

    output(copy, Existing.KEEP)
        .writeStaged(file -> Files.writeString(file, "signed"), Optional.of(program));

    assertThat(Files.getPosixFilePermissions(copy))
        .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @Test
  void checksWithoutLeavingAnything() {
    output(folder.resolve("a.sig"), Existing.KEEP).requireReplaceable(content -> false);

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void replacesOtherContentOnlyWhenForcedOrEquivalent() throws Exception {
    Path file = Files.writeString(folder.resolve("a.sig"), "other");

    assertThatThrownBy(() -> output(file, Existing.forced(false)).write(RESULT))
        .hasMessageContainingAll("exists with different content", "--force");
    assertThatThrownBy(() -> output(file, Existing.KEEP).requireReplaceable(RESULT::equals))
        .hasMessageNotContaining("--force");
    assertThat(file).hasContent("other");

    output(file, Existing.KEEP).write(RESULT, content -> true);
    assertThat(file).hasContent("result");
    output(file, Existing.KEEP).write(RESULT);

    Files.writeString(file, "other");
    output(file, Existing.forced(true)).write(RESULT);
    assertThat(file).hasContent("result");
  }

  @Test
  void fillsAnEmptyFileSuchAsMktempMakes() throws Exception {
    Path file = Files.createFile(folder.resolve("empty"));

    output(file, Existing.KEEP).writePrivately(RESULT);

    assertThat(file).hasContent("result");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void writesThroughLinksAndKeepsThem() throws Exception {
    Path target = Files.createDirectory(folder.resolve("store")).resolve("a.sig");
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("store/a.sig"));

    output(link, Existing.KEEP).write(RESULT);
    assertThat(target).hasContent("result");

    Files.writeString(target, "other");
    output(link, Existing.REPLACE).write(RESULT);
    assertThat(target).hasContent("result");
    assertThat(link).isSymbolicLink();
  }

  @Test
  void followsNoLinkUnderANameThatTheUserDidNotType() throws IOException {
    Path key = Files.writeString(folder.resolve("key"), "the only copy");
    Files.createSymbolicLink(folder.resolve("release.evidence"), key);
    String signature = folder.resolve("release.sig").toString();

    assertThatThrownBy(() -> SignatureOutput.of(signature, true, true, List.of()))
        .hasMessageContaining("release.evidence is a symbolic link");
  }

  @Test
  void namesTheCauseAndNoTemporaryFile() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "text");
    Path loop = Files.createSymbolicLink(folder.resolve("loop"), Path.of("loop"));

    assertRefused(folder + "/missing/a.sig", "the directory " + folder + "/missing does not exist");
    assertRefused(folder.toString(), "is a directory");
    assertRefused(folder + "/new/", "is a directory");
    assertRefused(file + "/a.sig", "cannot write " + file + "/a.sig");
    assertRefused(loop.toString(), "cannot write " + loop);
    assertRefused(folder + "/" + "x".repeat(300), "cannot write");
  }

  /** Not even root creates a file in /proc. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void namesAFolderThatCannotBeWritten() {
    assertRefused("/proc/a.sig", "no file can be created in /proc");
  }

  @Test
  void writesIntoANamedPipeEvenWhenForced() throws Exception {
    Path pipe = pipe();
    OutputFile output = output(pipe, Existing.REPLACE);
    output(pipe, Existing.KEEP).requireReplaceable(content -> false);
    FutureTask<String> reader = new FutureTask<>(() -> Files.readString(pipe));
    new Thread(reader).start();

    output.write(RESULT);

    assertThat(reader.get()).isEqualTo("result");
    assertThat(Files.isRegularFile(pipe)).isFalse();
  }

  @Test
  void givesUpOnAPipeThatNobodyReads() throws Exception {
    Path pipe = pipe();

    assertThatThrownBy(() -> Streams.write(pipe, new byte[1], Duration.ofMillis(1)))
        .hasMessageContaining("no program opened the pipe");
    Files.newInputStream(pipe).close(); // Ends the thread that still opens it.
  }

  @Test
  void knowsStandardOutputByAllItsNames() throws IOException {
    Path link = Files.createSymbolicLink(folder.resolve("out"), Path.of("/dev/stdout"));

    for (String name : List.of("-", "/dev/stdout", "/dev/fd/1", link.toString())) {
      OutputFile output = OutputFile.of(name, Existing.REPLACE, List.of());
      assertThat(output.isStandardOutput()).as(name).isTrue();
      assertThatThrownBy(() -> output.apartFromJson(true)).hasMessageContaining("--format json");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void refusesADescriptorThatIsOpenForReadingOnly() throws IOException {
    Path file = Files.writeString(folder.resolve("held"), "text").toRealPath();
    try (InputStream held = Files.newInputStream(file);
        Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      Path descriptor = descriptors.filter(fd -> leadsTo(fd, file)).findFirst().orElseThrow();

      assertRefused(descriptor.toString(), "not open for writing");
      assertThat(held).hasContent("text");
    }
  }

  @Test
  void evidenceReplacesNeitherTheDocumentNorTheSignature() throws IOException {
    Path document = Files.writeString(folder.resolve("a.evidence"), "text");
    assertThatThrownBy(() -> SignatureOutput.of(folder + "/a.sig", true, true, List.of(document)))
        .hasMessageContaining("is the same file as the input");

    Files.createSymbolicLink(folder.resolve("b.sig"), Path.of("b.evidence"));
    assertThatThrownBy(() -> SignatureOutput.of(folder + "/b.sig", true, true, List.of()))
        .hasMessageContaining("are the same file");
  }

  private static boolean leadsTo(Path link, Path file) {
    try {
      return Files.readSymbolicLink(link).equals(file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  private Path pipe() throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    return pipe;
  }

  private static void assertRefused(String name, String message) {
    assertThatThrownBy(() -> OutputFile.of(name, Existing.REPLACE, List.of()))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining(".countersign-");
  }

  private static OutputFile output(Path path, Existing existing) {
    return OutputFile.of(path.toString(), existing, List.of());
  }
}
