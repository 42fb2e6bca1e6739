package io.countersign.service.internal.ops;

/** Incoming data is not authentic, or not for this call. Only the audit log gets the message. */
final class Rejected extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Rejected(String reason) {
    super(reason, null, false, false);
  }

  static Rejected malformed() {
    return new Rejected("the data is malformed");
  }

  static Rejected notAuthentic() {
    return new Rejected("the data is altered, incomplete or made with another key");
  }
}
