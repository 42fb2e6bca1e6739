package io.countersign.admin.internal.index;

/** What an index is, by its content. That decides whether it may come from the requester. */
public enum IndexKind {
  RELEASE,
  REPOMD,

  /** Lines of checksums, and no other text. */
  PLAIN_LIST,

  /** Checksums among comments or other text, which no file confirms. */
  TEXT
}
