package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The times of {@code sign} and {@code status} on a ring with a long history, as ratios to those on
 * a ring with a short one. Both rings run at once, each in one process, and the commands take
 * turns.
 */
public record HistoryComparison(
    Workspace workspace, Build build, Comparison.Settings settings, Consumer<String> progress) {
  private static final int FEW = 10;
  private static final int MANY = 1000;

  /**
   * Measures both commands, and leaves no ring running.
   *
   * @param young a stopped ring of the build, which gets the short history
   */
  public List<Row> measure(TrialRing young) throws IOException, InterruptedException {
    TrialRing old = new TrialRing(workspace, build);
    try {
      start(young, FEW);
      progress.accept("creating a second ring");
      old.create(settings.ringOptions()); // Only now are the first ring's ports taken.
      start(old, MANY);
      return inTurns(young, old);
    } finally {
      young.stop();
      old.stop();
    }
  }

  private void start(TrialRing ring, int records) throws IOException, InterruptedException {
    progress.accept("extending a ring to " + records + " records");
    OfflineHistory.extend(ring.folder(), records);
    progress.accept(
        String.format(Locale.ROOT, "up with %d records: %.2f s", records, ring.upInOneProcess()));
  }

  private List<Row> inTurns(TrialRing young, TrialRing old)
      throws IOException, InterruptedException {
    Build few = new Build(FEW + " records", build.launcher());
    Build many = new Build(MANY + " records", build.launcher());
    Samples sign = new Samples("s");
    Samples status = new Samples("s");
    old.sign(); // The nodes load their signing code.
    young.sign();
    for (int i = 0; i < settings.rounds() * settings.repeats(); i++) {
      for (Build turn : i % 2 == 0 ? List.of(many, few) : List.of(few, many)) {
        TrialRing ring = turn.equals(few) ? young : old;
        sign.add(turn, ring.sign());
        status.add(turn, ring.status());
      }
    }
    String note = "; the client has seen the records before";
    return List.of(
        sign.row(Goal.RECORDS, "sign FILE with " + many.label(), many, few, note),
        status.row(Goal.RECORDS, "status with " + many.label(), many, few, note));
  }
}
