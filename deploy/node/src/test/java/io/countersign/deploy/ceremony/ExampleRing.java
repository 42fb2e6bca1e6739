package io.countersign.deploy.ceremony;

import java.nio.file.Files;
import java.nio.file.Path;

/** The shipped example files, found from the project's directory or this module's. */
public final class ExampleRing {
  private static final Path FOLDER = Path.of("docs/examples");

  private ExampleRing() {}

  /** Returns the file of the single-owner ring of machines. */
  public static Path file() {
    return file("machines.conf");
  }

  static Path file(String name) {
    Path here = Path.of("..").resolve(FOLDER).resolve(name);
    return Files.exists(here) ? here : Path.of("deploy").resolve(FOLDER).resolve(name);
  }
}
