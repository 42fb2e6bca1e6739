package io.countersign.deploy.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** A self-contained SVG chart of throughput and latency against offered load. */
public final class LoadPicture {
  private static final int WIDTH = 400;
  private static final int HEIGHT = 530;
  private static final int LEFT = 55;
  private static final int RIGHT = 25;
  private static final int PANEL = 180;
  private static final int FIRST = 60;
  private static final int SECOND = 305;
  private static final String STYLE =
      """
      svg { --page: #f6f7fb; --ink: #161b2b; --grid: #d3d7e3; --blue: #1f5fa8; --orange: #c2571a }
      @media (prefers-color-scheme: dark) {
        svg { --page: #161a26; --ink: #eef0fa; --grid: #3a4157; --blue: #7fb2ff; --orange: #ffab70 }
      }
      rect { fill: var(--page) }
      text { font: 13px system-ui, sans-serif; fill: var(--ink) }
      line { stroke: var(--grid) }
      circle { fill: currentColor }
      polyline { fill: none; stroke: currentColor; stroke-width: 1.5 }
      .solid { color: var(--blue) }
      .dashed { color: var(--orange); stroke-dasharray: 5 4 }
      """;

  private final List<Point> points;
  private final Axis load;
  private final StringBuilder out = new StringBuilder();

  /**
   * The measurements at one load level.
   *
   * @param offered requests per second
   * @param signed signatures per second
   * @param busy the number of requests rejected as busy
   */
  public record Point(double offered, double signed, Distribution latency, int busy) {}

  private LoadPicture(List<Point> points) {
    this.points = points;
    this.load = Axis.linear(points.get(points.size() - 1).offered());
  }

  /**
   * Renders the chart.
   *
   * @param points at least one, sorted by offered load
   * @param title free text
   */
  public static String svg(List<Point> points, String title) {
    return new LoadPicture(points).draw(title);
  }

  /** The values at an axis's grid lines, from the lowest. */
  private record Axis(List<Double> ticks, DoubleUnaryOperator scale) {
    static Axis linear(double most) {
      double power = Math.pow(10, Math.floor(Math.log10(Math.max(most, 1) / 6)));
      double step =
          DoubleStream.of(1, 2, 5, 10)
              .map(one -> one * power)
              .filter(one -> 6 * one >= most)
              .min()
              .orElseThrow();
      return new Axis(ticks(0, most, tick -> tick + step), value -> value);
    }

    static Axis logarithmic(double most) {
      return new Axis(ticks(10, most, tick -> tick * 10), value -> Math.log10(Math.max(value, 10)));
    }

    private static List<Double> ticks(double first, double most, DoubleUnaryOperator next) {
      List<Double> ticks = new ArrayList<>(List.of(first));
      double tick = first;
      do {
        tick = next.applyAsDouble(tick);
        ticks.add(tick);
      } while (tick < most);
      return ticks;
    }

    /** Returns a value's place, from 0 to 1. */
    double place(double value) {
      double low = scale.applyAsDouble(ticks.get(0));
      double high = scale.applyAsDouble(ticks.get(ticks.size() - 1));
      return (scale.applyAsDouble(value) - low) / (high - low);
    }
  }

  private String draw(String title) {
    add("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' width='480'>", WIDTH, HEIGHT);
    add("<style>%s</style>", STYLE);
    add("<rect width='%d' height='%d'/>", WIDTH, HEIGHT);
    text(LEFT, 22, "start", escaped(title));
    Axis rate = Axis.linear(highest(Point::signed));
    panel(FIRST, rate, "Signed per second");
    line(FIRST, rate, "solid", Point::signed);
    Axis latency = Axis.logarithmic(highest(p -> p.latency().p99Millis()));
    panel(SECOND, latency, "Latency in ms: median, and p99 (dashed)");
    line(SECOND, latency, "solid", p -> p.latency().medianMillis());
    line(SECOND, latency, "dashed", p -> p.latency().p99Millis());
    text(WIDTH - RIGHT, HEIGHT - 8, "end", "Requests offered per second");
    return out.append("</svg>\n").toString();
  }

  private double highest(ToDoubleFunction<Point> value) {
    return points.stream().mapToDouble(value).max().orElse(1);
  }

  private void panel(int top, Axis axis, String name) {
    text(LEFT, top - 10, "start", name);
    for (double tick : axis.ticks()) {
      int y = (int) Math.round(top + PANEL * (1 - axis.place(tick)));
      add("<line x1='%d' y1='%d' x2='%d' y2='%d'/>", LEFT, y, WIDTH - RIGHT, y);
      text(LEFT - 6, y + 4, "end", number(tick));
    }
    for (double tick : load.ticks()) {
      text((int) Math.round(x(tick)), top + PANEL + 18, "middle", number(tick));
    }
  }

  private void line(int top, Axis axis, String style, ToDoubleFunction<Point> value) {
    StringBuilder path = new StringBuilder();
    for (Point point : points) {
      double x = x(point.offered());
      double y = top + PANEL * (1 - axis.place(value.applyAsDouble(point)));
      path.append(String.format(Locale.ROOT, "%.1f,%.1f ", x, y));
      add("<circle cx='%.1f' cy='%.1f' r='3' class='%s'/>", x, y, style);
    }
    add("<polyline points='%s' class='%s'/>", path.toString().strip(), style);
  }

  private double x(double offered) {
    return LEFT + (WIDTH - LEFT - RIGHT) * load.place(offered);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.1f", value).replaceFirst("\\.0$", "");
  }

  private void text(int x, int y, String anchor, String text) {
    add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String format, Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
