package io.countersign.deploy.bench;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** A self-contained SVG chart of throughput and latency against offered load. */
public final class LoadPicture {
  private static final int WIDTH = 720;
  private static final int HEIGHT = 560;
  private static final int LEFT = 70;
  private static final int RIGHT = 20;
  private static final int PANEL = 200;
  private static final int FIRST = 50;
  private static final int SECOND = 310;
  private static final int LINES = 4;
  private static final String BLUE = "#1f5fa8";
  private static final String ORANGE = "#c2571a";

  private final List<Point> points;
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

  private String draw(String title) {
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='12'>",
        WIDTH, HEIGHT);
    add("<rect width='%d' height='%d' fill='#fff'/>", WIDTH, HEIGHT);
    text(LEFT, 20, "start", escaped(title));
    double signed = points.stream().mapToDouble(Point::signed).max().orElse(1);
    panel(FIRST, signed, "signed per second");
    line(FIRST, signed, BLUE, Point::signed);
    double slowest = points.stream().mapToDouble(p -> p.latency().p99Millis()).max().orElse(1);
    panel(SECOND, slowest, "latency in ms: median (blue), p99 (orange)");
    line(SECOND, slowest, BLUE, p -> p.latency().medianMillis());
    line(SECOND, slowest, ORANGE, p -> p.latency().p99Millis());
    text(WIDTH - RIGHT, HEIGHT - 8, "end", "requests offered per second");
    return out.append("</svg>\n").toString();
  }

  private void panel(int top, double most, String name) {
    text(LEFT, top - 8, "start", name);
    for (int i = 0; i <= LINES; i++) {
      int y = top + PANEL - PANEL * i / LINES;
      add("<line x1='%d' y1='%d' x2='%d' y2='%d' stroke='#ddd'/>", LEFT, y, WIDTH - RIGHT, y);
      text(LEFT - 6, y + 4, "end", number(most * i / LINES));
    }
    for (Point point : points) {
      text(Math.round((float) x(point)), top + PANEL + 16, "middle", number(point.offered()));
    }
  }

  private void line(int top, double most, String colour, ToDoubleFunction<Point> value) {
    StringBuilder path = new StringBuilder();
    for (Point point : points) {
      double y = top + PANEL - PANEL * value.applyAsDouble(point) / Math.max(most, 1e-9);
      path.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(point), y));
      add("<circle cx='%.1f' cy='%.1f' r='3' fill='%s'/>", x(point), y, colour);
    }
    add("<polyline points='%s' fill='none' stroke='%s'/>", path.toString().strip(), colour);
  }

  private double x(Point point) {
    double most = points.get(points.size() - 1).offered();
    return LEFT + (WIDTH - LEFT - RIGHT) * point.offered() / most;
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%.0f", value);
  }

  private void text(int x, int y, String anchor, String text) {
    add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  private void add(String format, Object... values) {
    out.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
