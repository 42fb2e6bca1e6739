package io.countersign.deploy.node;

/**
 * Exit codes of a node process, which tell its supervisor whether to restart it. They do not
 * overlap with the command line's codes. See docs/reference/codes.md.
 */
public enum NodeExit {
  /** The configuration is invalid; an operator must fix it. */
  CONFIG(64, false),
  /** A log, journal, share or card is damaged or belongs to another node; needs an operator. */
  INTEGRITY(65, false),
  /** An address is in use, or a system service failed. */
  UNAVAILABLE(69, true),
  /** An internal error. */
  FAULT(70, true),
  /** The audit log cannot be written, and a node must log before it acts (I7). */
  LOG_UNWRITABLE(74, true),
  /** The node left or was removed from the cluster; it rejoins when restarted. */
  REJOIN(75, true),
  /** The active coordinator lost its lease or its majority; it restarts as a standby. */
  STANDBY(76, true),
  /** Secret files are accessible to other users, or unreadable. */
  PERMISSIONS(77, false),
  /** The device has destroyed its shares and cannot start again. */
  ERASED(78, false),
  /** The ring's configuration revokes this node, so other nodes reject it. */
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
