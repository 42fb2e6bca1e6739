package io.countersign.protocol.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.engine.Ci;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Third-party test data, which is kept outside the project. The system property {@code
 * countersign.external} names its folder; a relative path starts at the checkout's root. Without
 * the folder the calling test is skipped, or fails under {@code -Dcountersign.ci=true}.
 */
public final class ExternalFiles {
  private static final String SETTING = "countersign.external";

  private ExternalFiles() {}

  /** Returns the path of a file or folder, such as {@code rfc7520/jws}. */
  public static Path path(String name) {
    Path folder = checkout().resolve(System.getProperty(SETTING, "../shared/external"));
    Ci.require(
        Files.isDirectory(folder),
        "the folder of third-party test data, %s (set -D%s=FOLDER)".formatted(folder, SETTING));
    return folder.resolve(name);
  }

  /** Returns the files of a folder, sorted by name. */
  public static List<Path> in(String folder) {
    try (Stream<Path> files = Files.list(path(folder))) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static byte[] bytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static JsonNode json(String file) {
    try {
      return new ObjectMapper().readTree(path(file).toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Finds the root above this class or, if it comes from an installed jar, above the caller. */
  private static Path checkout() {
    String classes =
        ExternalFiles.class.getProtectionDomain().getCodeSource().getLocation().toString();
    Path working = Path.of("").toAbsolutePath();
    return Stream.of(Path.of(URI.create(classes)), working)
        .flatMap(start -> Stream.iterate(start, Objects::nonNull, Path::getParent))
        .filter(folder -> Files.exists(folder.resolve("protocol/pom.xml")))
        .findFirst()
        .orElse(working);
  }
}
