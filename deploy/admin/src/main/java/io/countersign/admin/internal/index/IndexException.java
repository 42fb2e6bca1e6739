package io.countersign.admin.internal.index;

/** An index, or a file that it lists, is refused. The message names the file and the next step. */
public final class IndexException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean onlyMissing;

  public IndexException(String message) {
    this(message, /* onlyMissing= */ false);
  }

  IndexException(String message, boolean onlyMissing) {
    super(message);
    this.onlyMissing = onlyMissing;
  }

  static IndexException missing(String message) {
    return new IndexException(message, /* onlyMissing= */ true);
  }

  static IndexException outOfMemory(String path) {
    return new IndexException(
        "%s names more packages than fit into %d MiB of memory: give Java more, as with COUNTERSIGN_JAVA_OPTS=-Xmx2g (COUNTERSIGN_CLIENT_OPTS in a source tree)"
            .formatted(IndexPaths.shown(path), Runtime.getRuntime().maxMemory() >> 20));
  }

  /** Returns true if files are missing and none was found to differ, as in an unfinished build. */
  public boolean isOnlyMissing() {
    return onlyMissing;
  }
}
