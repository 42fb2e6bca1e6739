package io.countersign.protocol.log;

/** Thrown if a log line is malformed or out of place. The message gives the reason. */
final class MalformedLine extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean wrongLink;

  MalformedLine(String reason) {
    this(reason, false);
  }

  private MalformedLine(String reason, boolean wrongLink) {
    super(reason);
    this.wrongLink = wrongLink;
  }

  static MalformedLine wrongLink() {
    return new MalformedLine(
        "prev is not the hash of the line before: this line or that one was altered", true);
  }

  boolean isWrongLink() {
    return wrongLink;
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
