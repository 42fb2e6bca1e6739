package io.countersign.admin.internal.index;

/**
 * The kinds of index, recognised by content. The kind decides whether an approver may take the
 * index from the requester.
 */
public enum IndexKind {
  RELEASE,
  REPOMD,

  /** Lines of checksums, and no other text. */
  PLAIN_LIST,

  /** Checksums among comments or other text, which no file confirms. */
  TEXT
}
