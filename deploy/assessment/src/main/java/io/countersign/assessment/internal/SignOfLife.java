package io.countersign.assessment.internal;

/**
 * A party's last observed state: its latest sign of life.
 *
 * @param millis the age of the observation; -1 if there is none
 * @param detail an explanation of the state; may be empty
 */
public record SignOfLife(String name, String state, long millis, String detail) {
  public static final String UP = "up";
  public static final String DOWN = "down";
  public static final String HALTED = "halted";
  public static final String LOCKED = "locked";
  public static final String LOST = "lost";
  public static final String SEALED = "sealed";
  public static final String UNKNOWN = "unknown";

  /** A coordinator to which the other nodes may not have connected yet. */
  public static final String STARTING = "starting";

  /** A source, satellite or coordinator that runs, but that some who need it do not hear. */
  public static final String UNHEARD = "unheard";

  /** A party that is not polled, such as a person. The age is that of its last call. */
  public static final String UNASKED = "unasked";

  /** The detail of a coordinator that answers as the serving one. */
  public static final String SERVES = "serves";

  public SignOfLife {
    state = Finding.printable(state);
    detail = Finding.printable(detail);
  }

  public static SignOfLife unknown(String name, String why) {
    return new SignOfLife(name, UNKNOWN, -1, why);
  }

  public boolean is(String wanted) {
    return state.equals(wanted);
  }
}
