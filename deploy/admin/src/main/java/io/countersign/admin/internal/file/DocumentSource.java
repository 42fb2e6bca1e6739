package io.countersign.admin.internal.file;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.client.Document;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.UnaryOperator;

/**
 * A document named on the command line: a file, a pipe, or {@code -} for standard input.
 *
 * @param argument as the user gave it
 * @param label the name that approvers see if the document has none
 */
public record DocumentSource(String argument, String label) {
  public DocumentSource(String argument) {
    this(argument, "standard-input");
  }

  /** Reads and hashes the whole document in one pass. */
  public Document read(Collection<String> hashes) throws IOException {
    try (InputStream in = open()) {
      return Document.read(in, hashes);
    }
  }

  /** Opens the document. The caller closes the stream. */
  public InputStream open() throws IOException {
    // A socket or another user's pipe can be read, but not opened again as /dev/stdin.
    return path().equals(Streams.STANDARD_INPUT)
        ? System.in
        : Files.newInputStream(filePath(argument));
  }

  /** Returns the path of an input file, and rejects a directory. */
  public static Path filePath(String file) {
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new AdminException(Reason.LOCAL, path + " is a directory: name a file");
    }
    return path;
  }

  public Path path() {
    return argument.equals("-") ? Streams.STANDARD_INPUT : Path.of(argument);
  }

  /** Returns the name that approvers see. */
  public String name() throws IOException {
    return hasName() ? String.valueOf(path().toAbsolutePath().getFileName()) : label;
  }

  /**
   * Returns the signature's default destination: FILE.sig, or standard output for an unnamed
   * document.
   */
  public String defaultOutput() throws IOException {
    return defaultOutput(name -> name + ".sig");
  }

  /** As {@link #defaultOutput()}, with another rule for the file's name. */
  public String defaultOutput(UnaryOperator<String> rule) throws IOException {
    return hasName() ? OutputFile.derived(rule.apply(argument)) : OutputFile.STANDARD_OUTPUT;
  }

  /** Returns false for standard input and for a shell's {@code <(command)}. */
  public boolean hasName() throws IOException {
    return !path().equals(Streams.STANDARD_INPUT) && !Streams.isDescriptor(path());
  }
}
