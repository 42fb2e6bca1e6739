package io.countersign.protocol.internal.io;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a file exceeds the limit for its kind. */
public final class FileTooLongException extends IOException {
  private static final long serialVersionUID = 1L;

  public FileTooLongException(Path file, int maxBytes) {
    super(file + " is too long: a file of this kind has at most " + maxBytes + " bytes");
  }
}
