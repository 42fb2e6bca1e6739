package io.countersign.protocol.internal.node;

/** The query and reply with which a coordinator fetches an excerpt of a device's audit log. */
public sealed interface ExcerptMessage {

  record AskExcerpt(long id, LogQuestion question) implements ExcerptMessage {}

  record ExcerptRead(long id, LogExcerpt.Signed answer) implements ExcerptMessage {}
}
