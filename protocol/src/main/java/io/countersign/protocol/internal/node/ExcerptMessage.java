package io.countersign.protocol.internal.node;

/** The messages with which a coordinator fetches a {@link LogExcerpt}. Both travel enclosed. */
public sealed interface ExcerptMessage {
  /** The format version that a device must announce before it is asked. */
  int SINCE_VERSION = 6;

  record AskExcerpt(long id, LogQuestion question) implements ExcerptMessage {}

  record ExcerptRead(long id, LogExcerpt.Signed answer) implements ExcerptMessage {}
}
