package io.countersign.protocol.testing;

import io.countersign.protocol.engine.Ci;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A temporary PostgreSQL server on loopback, run from the locally installed binaries. */
public final class PostgresServer implements AutoCloseable {
  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");
  public static final String USER = "postgres";

  private final Path binaries;
  private final Path folder;
  private final int port;

  private PostgresServer(Path binaries, Path folder, int port) {
    this.binaries = binaries;
    this.folder = folder;
    this.port = port;
  }

  /** Starts the server. If PostgreSQL is not installed, skips the test, except in CI. */
  public static PostgresServer start() {
    Optional<Path> binaries = binaries();
    Ci.require(
        binaries.isPresent(), "PostgreSQL is not installed (Debian: apt-get install postgresql)");
    try {
      Path folder = Files.createTempDirectory("countersign-postgres");
      if (isRoot()) {
        run(List.of("chown", USER, folder.toString()));
      }
      PostgresServer made = new PostgresServer(binaries.orElseThrow(), folder, TestPorts.reserve());
      made.tool("initdb", "-D", made.data(), "-U", USER, "-A", "trust", "-E", "UTF8", "--locale=C");
      made.createCertificate();
      made.serve();
      return made;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a streaming replica with the same certificate. */
  public PostgresServer replica() throws IOException {
    Path other = Files.createTempDirectory("countersign-postgres");
    if (isRoot()) {
      run(List.of("chown", USER, other.toString()));
    }
    PostgresServer made = new PostgresServer(binaries, other, TestPorts.reserve());
    tool(
        "pg_basebackup",
        "-D",
        made.data(),
        "-h127.0.0.1",
        "-p" + port,
        "-U" + USER,
        "-RN",
        "-cfast");
    made.serve();
    return made;
  }

  public String address() {
    return "127.0.0.1:" + port;
  }

  private void serve() {
    String options = "-p %d -k %s -c fsync=off -c ssl=on".formatted(port, folder);
    tool("pg_ctl", "-D", data(), "-l", folder + "/log", "-w", "-o", options, "start");
  }

  private void createCertificate() {
    asOwner(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:P-256",
        "-nodes",
        "-subj",
        "/CN=postgres",
        "-addext",
        "subjectAltName=IP:127.0.0.1",
        "-keyout",
        data() + "/server.key",
        "-out",
        certificate().toString());
  }

  /** The server's self-signed certificate, for 127.0.0.1. */
  public Path certificate() {
    return Path.of(data(), "server.crt");
  }

  private static Optional<Path> binaries() {
    if (!Files.isDirectory(INSTALLED)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(INSTALLED)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Comparator.naturalOrder());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a database and returns its JDBC URL. {@link #USER} needs no password. */
  public String createDatabase() {
    String name = "test_" + UUID.randomUUID().toString().replace('-', '_');
    tool("createdb", "-h", "127.0.0.1", "-p", "" + port, "-U", USER, name);
    return "jdbc:postgresql://127.0.0.1:" + port + "/" + name;
  }

  private String data() {
    return folder.resolve("data").toString();
  }

  private void tool(String name, String... arguments) {
    asOwner(binaries.resolve(name).toString(), arguments);
  }

  private static void asOwner(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("runuser", "-u", USER, "--")); // It refuses to run as root.
    }
    command.add(program);
    command.addAll(List.of(arguments));
    run(command);
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static void run(List<String> command) {
    try {
      Path output = Files.createTempFile("countersign", ".out");
      Process process =
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(60, TimeUnit.SECONDS);
      String said = Files.readString(output, StandardCharsets.UTF_8);
      Files.delete(output);
      if (!ended || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IllegalStateException(command + ": " + said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    tool("pg_ctl", "-D", data(), "-m", "immediate", "-w", "stop");
    run(List.of("rm", "-rf", folder.toString()));
  }
}
