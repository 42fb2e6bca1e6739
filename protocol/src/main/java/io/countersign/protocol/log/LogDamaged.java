package io.countersign.protocol.log;

/**
 * Thrown if sealed log content is altered, missing or belongs to another node. The node must not
 * start until an operator has dealt with it.
 */
public final class LogDamaged extends LogException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final long line;
  private final String reason;

  LogDamaged(String file, long line, String reason, String remedy) {
    super(
        "log damaged: " + file + (line > 0 ? " line " + line : "") + ": " + reason + ". " + remedy,
        null);
    this.file = file;
    this.line = line;
    this.reason = reason;
  }

  /** Creates the exception with the standard advice for operators. */
  static LogDamaged at(String file, long line, String reason) {
    return new LogDamaged(
        file,
        line,
        reason,
        "This node must not act on this log. Keep the folder as evidence; restore it from a copy"
            + " that contains the newest head known to the other nodes, or give the node a new key"
            + " and enrol it again");
  }

  /** Returns the damaged file or directory. */
  public String file() {
    return file;
  }

  /** Returns the number of the first bad line, from 1, or 0 if the whole file is affected. */
  public long line() {
    return line;
  }

  /** Returns a description of the damage. */
  public String reason() {
    return reason;
  }
}
