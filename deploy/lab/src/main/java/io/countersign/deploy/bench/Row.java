package io.countersign.deploy.bench;

/**
 * One measured figure and its target. A figure that is only reported has the target 0, and an empty
 * bound and verdict.
 *
 * @param name the quantity measured
 * @param ratio the measured value: a ratio, or a time or size if the unit says so
 * @param target an upper or lower limit, depending on {@code bound}
 * @param bound {@link #MOST} or {@link #LEAST}
 * @param unit the unit of value and target; {@code x} for a ratio
 * @param verdict {@link #PASS} or {@link #FALLS_SHORT}
 * @param detail the underlying numbers
 */
public record Row(
    String name,
    double ratio,
    double target,
    String bound,
    String unit,
    String verdict,
    String detail) {
  public static final String MOST = "at most";
  public static final String LEAST = "at least";
  public static final String PASS = "PASS";
  public static final String FALLS_SHORT = "FALLS SHORT";

  /** Creates a row whose target is an upper limit. */
  public static Row atMost(String name, double value, double target, String unit, String detail) {
    return new Row(name, value, target, MOST, unit, verdict(value <= target), detail);
  }

  /** Creates a row whose target is a lower limit. */
  public static Row atLeast(String name, double value, double target, String unit, String detail) {
    return new Row(name, value, target, LEAST, unit, verdict(value >= target), detail);
  }

  /** Creates a row without a target. */
  public static Row reported(String name, double value, String unit, String detail) {
    return new Row(name, value, 0, "", unit, "", detail);
  }

  private static String verdict(boolean good) {
    return good ? PASS : FALLS_SHORT;
  }
}
