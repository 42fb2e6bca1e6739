package io.countersign.deploy.judge;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The judge's report as one self-contained HTML page: a timeline and summary figures. On the
 * timeline a bar is a fault at a node, and a dot is a request, placed by submission time and
 * latency.
 */
final class HtmlReport {
  private static final int LEFT = 150;
  private static final int WIDTH = 1250;
  private static final int LANE = 22;
  private static final int PLOT = 260;
  private static final double LONGEST = 120;
  private static final List<Double> TICKS = List.of(0.1, 0.3, 1.0, 3.0, 10.0, 30.0, 100.0);
  private static final String STYLE =
      """
      body{font:15px/1.45 system-ui,sans-serif;margin:2em auto;max-width:1440px;padding:0 1em;color:#1c2330;background:#fff}
      h1{font-size:1.5em;margin-bottom:.2em}h2{font-size:1.1em;margin-top:2em}
      .good,.bad{display:inline-block;padding:.3em .8em;border-radius:4px;color:#fff;font-weight:600}.good{background:#2b7a4b}.bad{background:#b3261e}
      svg{width:100%;height:auto}text{font:12px system-ui,sans-serif;fill:#444}.lane{fill:#f4f5f7}.grid{stroke:#d8dbe0}
      table{border-collapse:collapse}td,th{text-align:left;padding:.25em .9em .25em 0;border-bottom:1px solid #e3e5e9;vertical-align:top}
      td.n{text-align:right;font-variant-numeric:tabular-nums}.key span{display:inline-block;width:.9em;height:.9em;margin:0 .35em 0 1em;vertical-align:-1px;border-radius:2px}
      """;

  private final History history;
  private final Verdict verdict;
  private final long end;
  private final List<String> kinds;
  private final StringBuilder out = new StringBuilder();

  HtmlReport(History history, Verdict verdict) {
    this.history = history;
    this.verdict = verdict;
    this.kinds = List.copyOf(verdict.faults().keySet());
    this.end =
        Math.max(
            history.begin + 1000,
            Math.max(
                history.healed,
                history.requests.values().stream().mapToLong(a -> a.answered).max().orElse(0)));
  }

  String html() {
    add(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport"
            + " content='width=device-width'>");
    add("<title>Chaos drill</title><style>%s</style><h1>Chaos drill</h1>", STYLE);
    add("<p>%s</p>", escaped(history.title));
    add(
        "<p><span class=%s>%s</span></p>",
        verdict.isGood() ? "good" : "bad",
        verdict.isGood() ? "All as promised" : verdict.findings().size() + " findings");
    add(
        "<p>%d requests accepted, %d signed and each verified by openssl, %d rightly unsigned"
            + " because too few people agreed. %.2f %% of the others were answered within 30 s,"
            + " faults or not. The longest time without a signature was %.1f s.</p>",
        verdict.accepted(),
        verdict.signed(),
        verdict.unagreed(),
        verdict.inTime(),
        verdict.longestSilence() / 1e3);
    if (!verdict.findings().isEmpty()) {
      add("<h2>Violations</h2><table>");
      verdict
          .findings()
          .forEach(f ->
              add(
                  "<tr><td>%s<td><code>%s</code><td>%s",
                  f.kind().toString().toLowerCase(Locale.ROOT),
                  escaped(f.request()),
                  escaped(f.detail())));
      add("</table>");
    }
    timeLine();
    tables();
    return out.append("</html>\n").toString();
  }

  private void timeLine() {
    Set<String> lanes = new LinkedHashSet<>();
    history.faults().forEach(fault -> lanes.addAll(fault.victims()));
    List<String> names = lanes.stream().sorted().toList();
    int top = names.size() * LANE + 30;
    add("<h2>Faults, and requests at the time they were asked</h2><p class=key>");
    kinds.forEach(
        kind -> add("<span style='background:%s'></span>%s", colour(kind), escaped(kind)));
    add("</p><svg viewBox='0 0 %d %d' role=img>", LEFT + WIDTH + 20, top + PLOT + 30);
    for (int i = 0; i < names.size(); i++) {
      add("<rect class=lane x=%d y=%d width=%d height=%d />", LEFT, i * LANE, WIDTH, LANE - 3);
      add("<text x=0 y=%d>%s</text>", i * LANE + 14, escaped(names.get(i)));
    }
    for (Fault fault : history.faults()) {
      for (String victim : fault.victims()) {
        add(
            "<rect x=%.1f y=%d width=%.1f height=%d rx=2 fill='%s'"
                + " fill-opacity=.85><title>%s</title></rect>",
            x(fault.begin()),
            names.indexOf(victim) * LANE + 2,
            Math.max(3, x(fault.end()) - x(fault.begin())),
            LANE - 7,
            colour(fault.kind()),
            escaped(said(fault)));
      }
    }
    axes(top);
    for (RequestHistory asked : history.requests.values()) {
      dot(asked, top);
    }
    add(
        "</svg><p class=key><span style='background:#2563a8'></span>parallel<span"
            + " style='background:#d2691e'></span>serial");
    add(
        "<span style='background:#9aa0a8'></span>not signed. Hover over a bar or dot for"
            + " details.</p>");
  }

  private void axes(int top) {
    for (double tick : TICKS) {
      double y = y(tick, top);
      add("<line class=grid x1=%d x2=%d y1=%.1f y2=%.1f />", LEFT, LEFT + WIDTH, y, y);
      add(
          "<text x=%d y=%.1f text-anchor=end>%s s</text>",
          LEFT - 8, y + 4, tick < 1 ? tick : Math.round(tick));
    }
    long seconds = (end - history.begin) / 1000;
    long step = Math.max(5, seconds / 12 / 5 * 5);
    for (long s = 0; s <= seconds; s += step) {
      double x = x(history.begin + s * 1000);
      add("<line class=grid x1=%.1f x2=%.1f y1=0 y2=%d />", x, x, top + PLOT);
      add(
          "<text x=%.1f y=%d text-anchor=middle>%d:%02d</text>",
          x, top + PLOT + 16, s / 60, s % 60);
    }
  }

  private void dot(RequestHistory asked, int top) {
    boolean signed = asked.answered > 0;
    double took = signed ? (asked.answered - asked.at) / 1e3 : LONGEST;
    String colour = !signed ? "#9aa0a8" : asked.mode.equals("serial") ? "#d2691e" : "#2563a8";
    add(
        "<circle cx=%.1f cy=%.1f r=3 fill='%s' fill-opacity=.7><title>%s %s: %s</title></circle>",
        x(asked.at),
        y(took, top),
        colour,
        escaped(asked.id.substring(0, 12)),
        escaped(asked.mode),
        signed
            ? String.format(Locale.ROOT, "%.2f s", took)
            : escaped("not signed, " + asked.state));
  }

  private void tables() {
    add("<h2>Times</h2><table><tr><th><th>number<th>median<th>p90<th>p99<th>most");
    verdict.latency().forEach((mode, times) -> row("to the signature, " + mode, times));
    verdict
        .recovery()
        .forEach(
            (kind, times) -> row("from " + kind + " to the signature of a later request", times));
    add("</table>");
    if (!verdict.skipped().isEmpty()) {
      add("<h2>Faults skipped on this machine</h2><ul>");
      verdict.skipped().forEach(one -> add("<li>%s", escaped(one)));
      add("</ul>");
    }
    add("<h2>Faults</h2><table><tr><th>at<th>for<th>what<th>whom<th>");
    for (Fault fault : history.faults()) {
      add(
          "<tr><td class=n>%.1f s<td class=n>%.1f s<td>%s<td>%s<td>%s",
          (fault.begin() - history.begin) / 1e3,
          (fault.end() - fault.begin()) / 1e3,
          escaped(fault.kind()),
          escaped(String.join(", ", fault.victims())),
          escaped(fault.detail()));
    }
    add("</table><h2>Supervisor messages</h2><table>");
    for (History.SupervisorEvent said : history.supervised) {
      add("<tr><td class=n>%.1f s<td>%s", (said.at() - history.begin) / 1e3, escaped(said.what()));
    }
    add("</table>");
  }

  private void row(String what, Times times) {
    List<Long> values =
        new ArrayList<>(List.of(times.median(), times.p90(), times.p99(), times.most()));
    add("<tr><td>%s<td class=n>%d", escaped(what), times.n());
    values.forEach(value -> add("<td class=n>%.2f s", value / 1e3));
  }

  private static String said(Fault fault) {
    return String.format(
        Locale.ROOT,
        "%s of %s for %.1f s %s",
        fault.kind(),
        String.join(", ", fault.victims()),
        (fault.end() - fault.begin()) / 1e3,
        fault.detail());
  }

  private double x(long at) {
    return LEFT + (double) WIDTH * (at - history.begin) / (end - history.begin);
  }

  /** Maps a latency to a logarithmic axis that starts at 0.05 s. */
  private static double y(double seconds, int top) {
    double least = 0.05;
    double part = Math.log(Math.max(seconds, least) / least) / Math.log(LONGEST / least);
    return top + PLOT * (1 - Math.min(1, part));
  }

  private String colour(String kind) {
    return "hsl(%d 60%% 48%%)".formatted(kinds.indexOf(kind) * 360 / Math.max(1, kinds.size()));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String form, Object... values) {
    out.append(String.format(Locale.ROOT, form, values));
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("'", "&#39;");
  }
}
