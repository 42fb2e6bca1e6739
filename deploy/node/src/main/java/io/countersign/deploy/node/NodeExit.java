package io.countersign.deploy.node;

/**
 * Exit codes of a node process, which tell its supervisor whether to restart it. They do not
 * overlap with the command line's codes. Their comments are copied to docs/reference/exit-codes.md.
 */
public enum NodeExit {
  /// The configuration is wrong, or a file does not match the record. Fix it, and start the node.
  CONFIG(64, false),
  /// A log, journal, share file or card is damaged or another node's, or the node was rolled back.
  INTEGRITY(65, false),
  /// An address or the log is in use, or a system service failed. Or the machine's clock is outside
  /// the validity of the node's certificate, or is behind the log.
  UNAVAILABLE(69, true),
  /// A bug, such as five crashes of the node's cluster member in ten minutes.
  FAULT(70, true),
  /// The audit log cannot be opened, or is writable again after a failure.
  LOG_UNWRITABLE(74, true),
  /// The node restarts to rejoin. A coordinator left the cluster or was removed, the clock of an
  /// approvers' node was set back, or a record moved the node, listed a card of its `node.conf` or
  /// replaced its keys. With replaced keys it then exits with 64 until `node install` has run.
  REJOIN(75, true),
  /// A coordinator restarts as a standby. It lost its lease or its majority, or met damage in a
  /// journal that it will copy again.
  STANDBY(76, true),
  /// Others can read a secret, or write `node.conf` or the record, or a file is unreadable.
  PERMISSIONS(77, false),
  /// The device has erased its shares, and cannot start again.
  ERASED(78, false),
  /// The node is revoked, so other nodes reject it.
  REVOKED(79, false);

  private final int code;
  private final boolean restartable;

  NodeExit(int code, boolean restartable) {
    this.code = code;
    this.restartable = restartable;
  }

  public int code() {
    return code;
  }

  /**
   * Returns true if a supervisor should restart a process that exited with this code. Unknown codes
   * are restartable.
   */
  public static boolean restartable(int code) {
    for (NodeExit exit : values()) {
      if (exit.code == code) {
        return exit.restartable;
      }
    }
    return true;
  }
}
