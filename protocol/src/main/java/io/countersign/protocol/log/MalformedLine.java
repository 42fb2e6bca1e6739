package io.countersign.protocol.log;

/** Thrown if a log line is malformed or out of place. The message gives the reason. */
final class MalformedLine extends Exception {
  private static final long serialVersionUID = 1L;

  MalformedLine(String reason) {
    super(reason);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
