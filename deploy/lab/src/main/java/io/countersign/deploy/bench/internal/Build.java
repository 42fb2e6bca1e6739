package io.countersign.deploy.bench.internal;

import io.countersign.deploy.local.internal.LabJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A build of Countersign, in a source tree or installed.
 *
 * @param label its name in messages
 * @param launcher its {@code bin/countersign}
 */
public record Build(String label, Path launcher) {
  private static final String LAUNCHER = "bin/countersign";
  private static final String IN_SOURCES = "deploy/" + LAUNCHER;

  /**
   * Returns the build of a source tree.
   *
   * @throws IOException if the directory is not one
   */
  public static Build inSources(String label, Path root) throws IOException {
    Path launcher = root.toAbsolutePath().resolve(IN_SOURCES);
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw new IOException(
          root + " has no executable " + IN_SOURCES + ": name the root of a source tree");
    }
    return new Build(label, launcher.toRealPath());
  }

  /** Returns the build that is running, which has the lab's jar somewhere below its directory. */
  public static Build own() throws IOException {
    Path lab = Path.of(System.getProperty(LabJar.PROPERTY, ""));
    for (Path above = lab.getParent(); above != null; above = above.getParent()) {
      if (Files.isExecutable(above.resolve(LAUNCHER))) {
        return new Build("this build", above.resolve(LAUNCHER));
      }
    }
    throw new IOException("cannot find this build's launcher: start the bench with " + LAUNCHER);
  }

  /**
   * Returns the root of the source tree.
   *
   * @throws IOException if the build is an installed one
   */
  public Path sources() throws IOException {
    return Optional.of(launcher)
        .filter(path -> path.endsWith(IN_SOURCES))
        .map(path -> path.resolve("../../..").normalize())
        .orElseThrow(() ->
            new IOException(
                "this measurement needs the sources: run " + IN_SOURCES + " of a source tree"));
  }
}
