package io.countersign.deploy.cli.internal.file;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.client.Document;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/**
 * A document named on the command line: a file, a pipe, or {@code -} for standard input.
 *
 * @param argument as the user gave it
 */
public record DocumentSource(String argument) {
  /** The name that approvers see for a document that has none. */
  private static final String UNNAMED = "standard-input";

  /** Reads it once, to its end. */
  public Document read(Collection<String> hashes) throws IOException {
    // A socket or another user's pipe can be read, but not opened again as /dev/stdin.
    try (InputStream in =
        path().equals(Streams.STANDARD_INPUT)
            ? System.in
            : Files.newInputStream(filePath(argument))) {
      return Document.read(in, hashes);
    }
  }

  /** Returns the path of an input file, and rejects a directory. */
  public static Path filePath(String file) {
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new CommandFailure(ExitCode.LOCAL, path + " is a folder: name a file");
    }
    return path;
  }

  public Path path() {
    return argument.equals("-") ? Streams.STANDARD_INPUT : Path.of(argument);
  }

  /** The name that approvers see. */
  public String name() throws IOException {
    return hasName() ? String.valueOf(path().toAbsolutePath().getFileName()) : UNNAMED;
  }

  /** Where its signature goes by default: beside it, or to standard output if it has no name. */
  public String defaultOutput() throws IOException {
    return hasName() ? OutputFile.derived(argument + ".sig") : OutputFile.STANDARD_OUTPUT;
  }

  /** False for standard input and for a shell's {@code <(command)}. */
  private boolean hasName() throws IOException {
    return !path().equals(Streams.STANDARD_INPUT) && !Streams.isDescriptor(path());
  }
}
