package io.countersign.deploy.cli.internal.install;

import static io.countersign.deploy.cli.ExitCode.CANNOT_SUCCEED;
import static io.countersign.deploy.cli.ExitCode.INTEGRITY;
import static io.countersign.deploy.cli.ExitCode.LOCAL;
import static io.countersign.deploy.cli.ExitCode.REFUSED;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code countersign release install}, with licences that the test signs. */
@Timeout(120)
class InstallCommandIT {
  private static final RSAPrivateCrtKeySpec KEY = InsecureExistingKeys.plain();

  private final Instant now = Instant.now();
  @TempDir private Path directory = Path.of("");
  private Path into = Path.of("");

  @BeforeEach
  void trustTheIssuer() throws Exception {
    into = directory.resolve("pump");
    Files.writeString(directory.resolve("trust"), Trust.of(publicKey(KEY)).encode());
  }

  @Test
  void keepsTheFormerVersionAndRefusesOlderOnesAlsoAfterGoingBack() throws Exception {
    install(bundle("1.9"));
    refuses(CANNOT_SUCCEED, "no previous version", "--back");
    install(bundle("1.10"));
    install(bundle("1.10"));
    assertVersions("1.10", "1.9");
    refuses(REFUSED, "older than 1.10", bundle("1.9"));

    install("--back");
    install("--back");
    assertVersions("1.9", "1.10");
    refuses(REFUSED, "older than 1.10", bundle("1.9.1"));
    byte[] other = content("other");
    refuses(REFUSED, "other bytes", bundle(licence("pump", "1.10", other, 1, ""), other));

    install(bundle("1.11"));
    assertVersions("1.11", "1.9");
  }

  @Test
  void anAnonymousSuiteUpdatesNoInstallation() throws Exception {
    install(bundle("1"));
    FetchCommand fetch =
        CommandLine.populateCommand(
            new FetchCommand(),
            "pump",
            "--from=unused",
            "--suite=anonymous-rsa",
            "--trust=" + directory.resolve("trust"),
            "--into=" + into);

    assertThatThrownBy(fetch::call).hasMessageContaining("never updates");
  }

  @Test
  void badInputChangesNothingAndNamesTheCause() throws Exception {
    install(bundle("1"));
    byte[] two = content("2");
    Path changed = Path.of(bundle("2"));
    byte[] bytes = Files.readAllBytes(changed);
    bytes[bytes.length - 2000]++;
    refuses(INTEGRITY, "package was changed", Files.write(changed, bytes).toString());
    refuses(INTEGRITY, "no bundle", Files.write(changed, two).toString());
    refuses(REFUSED, "expired", bundle(licence("pump", "2", two, -1, ""), two));
    refuses(REFUSED, "product valve", bundle(licence("valve", "2", two, 1, ""), two));
    byte[] unsafe = tar("x", "good", "../bad");
    refuses(REFUSED, "'..'", bundle(licence("pump", "2", unsafe, 1, ""), unsafe));
    byte[] bomb = zipOfZeros((1 << 20) + 1);
    refuses(REFUSED, "limit", bundle(licence("pump", "2", bomb, 1, ""), bomb), "--max-unpacked=1");
    String personal = bundle(licence("pump", "2", two, 1, "SN-1"), two);
    refuses(REFUSED, "for terminal SN-1", personal, "--serial=SN-2");
    refuses(REFUSED, "no serial", personal);

    install(personal, "--serial=SN-1");
    assertVersions("2", "1");
    Path trust = directory.resolve("trust");
    Files.writeString(trust, Trust.of(publicKey(InsecureExistingKeys.blum())).encode());
    refuses(INTEGRITY, "not an issuer's key", bundle("3"));
    Files.writeString(trust, "");
    refuses(LOCAL, "has no key", bundle("3"));
  }

  @Test
  void aLatestStatementStaysRequired() throws Exception {
    install(bundle("1"));
    install(bundle("1"), latest("1", -3, 1));
    refuses(REFUSED, "requires a latest statement", bundle("2"));
    refuses(REFUSED, "latest statement expired", bundle("1"), latest("1", -3, -1));
    refuses(REFUSED, "not the latest", bundle("1"), latest("2", -2, 1));
    refuses(LOCAL, "is empty", bundle("2"), "--latest=" + Files.createFile(directory.resolve("e")));
    install(bundle("2"), latest("2", -2, 1));
    refuses(REFUSED, "older than the one", bundle("2"), latest("1", -3, 1));

    install("--back");
    refuses(REFUSED, "requires a latest statement", bundle("3"));
  }

  @Test
  void aLatestStatementMayBeSavedByAnEditor() throws Exception {
    String text = sign(Latest.of(licence("pump", "2", content("2"), 1, ""), day(-1), day(1)));
    Path file = directory.resolve("pump.latest");
    install(bundle("2"), "--latest=" + Files.writeString(file, "\ufeff" + text + " \r\n"));
    install(bundle("2"), "--latest=" + Files.writeString(file, text + "\r\n", UTF_16));
    refuses(LOCAL, "is empty", bundle("2"), "--latest=" + Files.writeString(file, "\ufeff\r\n"));
  }

  @Test
  void aSecondProcessWaitsAndCleansUpWhenTheFirstIsKilled() throws Exception {
    install(bundle("1"));
    byte[] large = new byte[4 << 20];
    byte[] bytes = Files.readAllBytes(Path.of(bundle(licence("pump", "2", large, 1, ""), large)));
    List<Process> started = new ArrayList<>();
    try {
      Process first = start(started, "-");
      // More than a pipe holds: once this returns, the first process is copying, under the lock.
      first.getOutputStream().write(bytes, 0, 2 << 20);
      Process second = start(started, bundle("3"), "--format=json");
      assertThat(second.errorReader(UTF_8).lines().anyMatch(line -> line.startsWith("waiting")))
          .isTrue();
      assertThat(into.resolve("current/version")).hasContent("1");
      assertThat(installedFiles()).anyMatch(name -> name.contains("staging"));

      // Process.destroyForcibly would also close the pipe.
      first.toHandle().destroyForcibly();

      assertThat(first.waitFor()).isEqualTo(128 + 9);
      assertThat(new String(second.getInputStream().readAllBytes(), UTF_8))
          .containsIgnoringWhitespaces("\"version\":\"3\"", "\"previous\":\"1\"");
      assertThat(second.waitFor()).isZero();
    } finally {
      started.forEach(Process::destroyForcibly);
    }
    assertVersions("3", "1");
    assertThat(installedFiles()).noneMatch(name -> name.contains("staging"));
  }

  /** The program's own main class is in a later module. */
  public static final class Child {
    private Child() {}

    public static void main(String[] arguments) {
      System.exit(CountersignCommand.run(arguments));
    }
  }

  private Process start(List<Process> started, String... arguments) throws Exception {
    List<String> line = new ArrayList<>(JavaCommand.java(64));
    line.addAll(List.of("-cp", System.getProperty("java.class.path")));
    line.addAll(List.of(Child.class.getName(), "release", "install"));
    line.addAll(arguments(arguments));
    Process process = new ProcessBuilder(line).start();
    started.add(process);
    return process;
  }

  private List<String> arguments(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--into=" + into, "--trust=" + directory.resolve("trust")));
    return line;
  }

  private void install(String... arguments) throws Exception {
    String[] line = arguments(arguments).toArray(String[]::new);
    assertThat(CommandLine.populateCommand(new InstallCommand(), line).call()).isZero();
  }

  private void refuses(ExitCode exit, String cause, String... arguments) throws Exception {
    List<String> before = installedFiles();
    Throwable failure = catchThrowable(() -> install(arguments));

    assertThat(failure).hasMessageContaining(cause);
    assertThat(FailureHandler.exit(failure)).as(cause).isEqualTo(exit);
    assertThat(installedFiles()).isEqualTo(before);
  }

  private void assertVersions(String current, String previous) {
    assertThat(into.resolve("current/version")).hasContent(current);
    assertThat(into.resolve("previous/version")).hasContent(previous);
  }

  private static byte[] content(String version) throws Exception {
    return tar(version, "version");
  }

  private Instant day(int fromNow) {
    return now.plus(Duration.ofDays(fromNow));
  }

  private Licence licence(String product, String version, byte[] content, int days, String to) {
    String hash = DigestUtils.sha256Hex(content);
    return Licence.of(
        "vendor", product, new Version(version), hash, content.length, day(-9), day(days), to);
  }

  private String latest(String version, int issued, int until) throws Exception {
    Licence licence = licence("pump", version, content(version), 1, "");
    String text = sign(Latest.of(licence, day(issued), day(until)));
    return "--latest=" + Files.writeString(Files.createTempFile(directory, "", ".latest"), text);
  }

  private String bundle(String version) throws Exception {
    return bundle(licence("pump", version, content(version), 1, ""), content(version));
  }

  private String bundle(Licence licence, byte[] content) throws Exception {
    Path file = Files.createTempFile(directory, "", ".bundle");
    try (OutputStream out = Files.newOutputStream(file)) {
      Bundle.write(sign(licence), new ByteArrayInputStream(content), out);
    }
    return file.toString();
  }

  private static String sign(Statement statement) throws Exception {
    Jws.Unsigned unsigned = statement.unsigned(publicKey(KEY));
    Signature signer = Signature.getInstance("SHA256withRSA");
    signer.initSign(KeyFactory.getInstance("RSA").generatePrivate(KEY));
    signer.update(unsigned.octets());
    return unsigned.with(signer.sign()).text();
  }

  private static RSAPublicKey publicKey(RSAPrivateCrtKeySpec key) throws Exception {
    return (RSAPublicKey)
        KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(key.getModulus(), key.getPublicExponent()));
  }

  private static byte[] tar(String content, String... names) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(bytes)) {
      for (String name : names) {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setModTime(0);
        entry.setSize(content.length());
        out.putArchiveEntry(entry);
        out.write(content.getBytes(UTF_8));
        out.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] zipOfZeros(int size) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.putNextEntry(new ZipEntry("zeros"));
      out.write(new byte[size]);
    }
    return bytes.toByteArray();
  }

  private List<String> installedFiles() throws IOException {
    try (Stream<Path> all = Files.walk(into)) {
      return all.map(path -> into.relativize(path).toString()).sorted().toList();
    }
  }
}
