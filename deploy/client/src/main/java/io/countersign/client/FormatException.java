package io.countersign.client;

/** An input, option or signature that a format rejects. The message gives the cause. */
public final class FormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of problem. */
  public enum Kind {
    /** An input file or an option cannot be used. */
    INPUT,
    /** An input is no longer the one that the request was made for. */
    CHANGED,
    /** The signature is malformed, or not valid for the document. */
    BAD_SIGNATURE,
    /** The signature names another key. */
    WRONG_KEY
  }

  private final Kind kind;

  public FormatException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** Creates one of kind {@link Kind#INPUT}. */
  public FormatException(String message) {
    this(Kind.INPUT, message);
  }

  public Kind kind() {
    return kind;
  }
}
