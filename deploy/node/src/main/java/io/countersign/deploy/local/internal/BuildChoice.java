package io.countersign.deploy.local.internal;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.node.internal.ThisProcess;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The build that {@code node update} chose for a node. The file {@code build} beside {@code
 * node.conf} has its software hash, and the build lies in the ring's {@code software/HASH}, where a
 * node under systemd cannot write. Without the file, the node runs the installed build.
 *
 * <p>Until the node has come up on a new build, {@code build.trial} has the former choice.
 *
 * @param conf the node's {@code node.conf}
 */
public record BuildChoice(Path conf) {
  /** The choice of the installed build. */
  public static final String INSTALLED = "";

  private static final int MAX_BYTES = 256;

  /** For the launchers: prints the directory of the build to run, or nothing for their own. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) {
    Locale.setDefault(Locale.ROOT);
    new BuildChoice(Path.of(arguments[0]))
        .verified(warning -> System.err.println("countersign: " + warning))
        .ifPresent(System.out::println);
  }

  /** Returns the directory in which a ring's builds are unpacked. */
  public static Path store(Path ringDirectory) throws IOException {
    return ringDirectory.toRealPath().resolve("software");
  }

  /** Returns the libraries that a build's launcher puts on the class path, in its order. */
  public static List<Path> classPath(Path build) throws IOException {
    if (!Files.isDirectory(build.resolve("lib"))) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(build.resolve("lib"))) {
      return files
          .filter(file -> file.getFileName().toString().matches("(?!deploy-lab-|\\.).*\\.jar"))
          .sorted()
          .toList();
    }
  }

  /** Returns the software hash of an unpacked build, in hex. */
  public static String hash(Path build) throws IOException {
    Map<String, Octets> libraries = new HashMap<>();
    for (Path library : classPath(build)) {
      try (InputStream in = Files.newInputStream(library)) {
        libraries.put(library.getFileName().toString(), SoftwareHash.hash(in));
      }
    }
    return SoftwareHash.of(libraries).hex();
  }

  /** Returns the chosen software hash, or {@link #INSTALLED}. */
  public String chosen() throws IOException {
    return read(file()).orElse(INSTALLED);
  }

  /**
   * Returns the directory of the chosen build, if the node's record names it and its libraries have
   * that hash.
   *
   * @param warning told why a choice is ignored
   */
  public Optional<Path> verified(Consumer<String> warning) {
    String problem;
    try {
      String hash = chosen();
      if (hash.equals(INSTALLED)) {
        return Optional.empty();
      }
      if (ring().software().build(hash).isEmpty()) {
        problem = "the node's configuration record does not name that build";
      } else {
        Path build = directory(hash);
        if (hash(build).equals(hash)) {
          return Optional.of(build);
        }
        problem = build + " is missing or was changed";
      }
    } catch (IOException | ConfigException | EvidenceException | CheckFailed e) {
      problem = Causes.of(e);
    }
    warning.accept(
        "%s is ignored, and the installed build runs: %s. Run 'countersign node update'"
            .formatted(file(), problem));
    return Optional.empty();
  }

  /**
   * Returns where a build lies. A node can replace its node.conf by a link, so none is followed.
   */
  Path directory(String hash) throws IOException {
    return store(conf.toAbsolutePath().resolveSibling("../..")).resolve(hash);
  }

  /** Returns the ring according to the node's own records. */
  public Ring ring() throws IOException {
    NodeConfig config = NodeConfigReader.read(conf);
    Ring ring = Ring.pinned(TextFile.line(config.recordFile(), Jws.MAX_CHARS), config.recordPin());
    RecordFolder.beside(config.recordFile()).obey(ring);
    return ring;
  }

  /** Returns true during a {@link BuildTrial}. */
  public boolean isOnTrial() {
    return Files.exists(trial());
  }

  static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(TextFile.line(file, MAX_BYTES));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  Path file() {
    return conf.toAbsolutePath().resolveSibling("build");
  }

  Path trial() {
    return ThisProcess.buildTrial(conf);
  }
}
