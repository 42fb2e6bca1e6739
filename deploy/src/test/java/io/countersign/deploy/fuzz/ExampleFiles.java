package io.countersign.deploy.fuzz;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the shipped example files from the project's or this module's directory. */
final class ExampleFiles {
  private ExampleFiles() {}

  static Path of(String name) {
    Path here = Path.of("docs/examples").resolve(name);
    return Files.exists(here) ? here : Path.of("deploy").resolve(here);
  }
}
