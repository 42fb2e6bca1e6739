package io.countersign.protocol.thresholdrsa;

/** The order in which the devices of an attempt compute: one after another, or all at once. */
public enum SigningMode {
  /** Each device raises the previous device's result to its share. */
  SERIAL("serial"),
  /** All devices raise the same base to their shares at the same time. */
  PARALLEL("parallel");

  private final String label;

  SigningMode(String label) {
    this.label = label;
  }

  /** The name inside session headers. */
  public String label() {
    return label;
  }

  /**
   * The mode of a label.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static SigningMode fromLabel(String label) {
    for (SigningMode mode : values()) {
      if (mode.label.equals(label)) {
        return mode;
      }
    }
    throw new IllegalArgumentException("unknown mode " + label + ", need serial or parallel");
  }
}
