package io.countersign.deploy.bench;

/**
 * One measured figure against its target.
 *
 * @param name what was measured
 * @param ratio measured; a time or a size where the unit says so
 * @param target at most this, or at least, as {@code bound} says
 * @param bound {@link #MOST} or {@link #LEAST}
 * @param unit of both; {@code x} is a ratio
 * @param verdict {@link #PASS} or {@link #FALLS_SHORT}
 * @param detail the numbers behind it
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

  /** A figure that shall be at most its target. */
  public static Row atMost(String name, double value, double target, String unit, String detail) {
    return new Row(name, value, target, MOST, unit, verdict(value <= target), detail);
  }

  /** A figure that shall be at least its target. */
  public static Row atLeast(String name, double value, double target, String unit, String detail) {
    return new Row(name, value, target, LEAST, unit, verdict(value >= target), detail);
  }

  private static String verdict(boolean good) {
    return good ? PASS : FALLS_SHORT;
  }
}
