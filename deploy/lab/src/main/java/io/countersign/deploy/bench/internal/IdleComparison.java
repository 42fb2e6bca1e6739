package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.ProcessCosts;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The CPU time of two builds' rings while they have no requests, in all and by role. */
public final class IdleComparison implements Comparison.Part {
  private static final String UNIT = "% of a core";

  private final Duration window;
  private final int repeats;
  private final Consumer<String> progress;
  private final Samples whole = new Samples(UNIT);
  private final Map<Role, Samples> perNode = new EnumMap<>(Role.class);

  /**
   * The nodes of one role in one window.
   *
   * @param millis their CPU time together
   */
  record Use(int nodes, double millis) {}

  public IdleComparison(Duration window, int repeats, Consumer<String> progress) {
    this.window = window;
    this.repeats = repeats;
    this.progress = progress;
  }

  @Override
  public void measure(Build build, TrialRing ring) throws IOException, InterruptedException {
    Map<Role, ProcessCosts> roles = byRole(ring.folder());
    ProcessCosts supervisor =
        new ProcessCosts(new LocalRing(ring.folder()).supervisor().stream().toList());
    for (int i = 0; i < repeats; i++) {
      long begun = System.nanoTime();
      double supervisorBefore = supervisor.cpuMilliseconds();
      Map<Role, Use> before = spent(roles);
      TimeUnit.MILLISECONDS.sleep(window.toMillis());
      double seconds = (System.nanoTime() - begun) / 1e9;
      Map<Role, Use> used = spent(roles);
      used.replaceAll((role, use) -> new Use(use.nodes, use.millis - millis(before, role)));
      if (!roles.equals(byRole(ring.folder()))) {
        throw new StepFailedException("a node of " + build.label() + " restarted while idle");
      }
      add(build, seconds, used, supervisor.cpuMilliseconds() - supervisorBefore);
    }
  }

  private static double millis(Map<Role, Use> uses, Role role) {
    return uses.getOrDefault(role, new Use(0, 0)).millis;
  }

  private static Map<Role, ProcessCosts> byRole(RingFolder folder) throws IOException {
    Map<Role, ProcessCosts> roles = new EnumMap<>(Role.class);
    for (Role role : Role.values()) {
      List<String> names = new ArrayList<>();
      for (String name : folder.nodeNames()) {
        folder.node(name).role().filter(role::equals).ifPresent(_ -> names.add(name));
      }
      if (!names.isEmpty()) {
        roles.put(role, ProcessCosts.of(folder, names));
      }
    }
    return roles;
  }

  private static Map<Role, Use> spent(Map<Role, ProcessCosts> roles) {
    Map<Role, Use> spent = new EnumMap<>(Role.class);
    roles.forEach((role, nodes) ->
        spent.put(role, new Use(nodes.processes().size(), nodes.cpuMilliseconds())));
    return spent;
  }

  void add(Build build, double seconds, Map<Role, Use> used, double supervisorMillis) {
    double onePercent = seconds * 10;
    used.forEach((role, use) ->
        perNode
            .computeIfAbsent(role, _ -> new Samples(UNIT))
            .add(build, use.millis / use.nodes / onePercent));
    double all =
        (used.values().stream().mapToDouble(Use::millis).sum() + supervisorMillis) / onePercent;
    whole.add(build, all);
    progress.accept(String.format(Locale.ROOT, "idle, %s: %.1f %s", build.label(), all, UNIT));
  }

  @Override
  public List<Row> rows(Build own, Build other) {
    List<Row> rows = new ArrayList<>();
    rows.add(whole.row(Goal.IDLE, "CPU of an idle ring", own, other, ""));
    perNode.forEach((role, samples) ->
        rows.add(
            Row.reported(
                "CPU of an idle node, role " + role.label(),
                samples.median(own),
                "%",
                samples.describe(own, other))));
    return rows;
  }
}
