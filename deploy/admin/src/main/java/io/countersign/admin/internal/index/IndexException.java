package io.countersign.admin.internal.index;

/**
 * An index, or a file that it reaches, is refused. The message names the file and the next step.
 */
public final class IndexException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public IndexException(String message) {
    super(message);
  }
}
