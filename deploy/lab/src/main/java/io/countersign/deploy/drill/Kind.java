package io.countersign.deploy.drill;

/** The additional fault that a device suffers while its heartbeats are missing. */
public enum Kind {
  /** No additional fault. */
  SILENCE("silence", false),
  /**
   * The process is paused before the disarm limit and resumed after it, or after the erase limit.
   */
  STOP("stop", false),
  /** The process is killed and restarted. */
  RESTART("restart", false),
  /** The wall clock jumps by hours, once while heartbeats still arrive and once after they stop. */
  CLOCK("clock", true),
  /** Like {@link #CLOCK}, but the process's monotonic clock jumps too. */
  CLOCKS("clocks", true);

  private final String label;
  private final boolean faked;

  Kind(String label, boolean faked) {
    this.label = label;
    this.faked = faked;
  }

  /** Returns the name used on the command line. */
  public String label() {
    return label;
  }

  /** Returns true if this kind needs libfaketime. */
  public boolean isFaked() {
    return faked;
  }
}
