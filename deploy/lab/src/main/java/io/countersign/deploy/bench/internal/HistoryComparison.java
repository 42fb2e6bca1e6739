package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import io.countersign.deploy.local.TrialCards;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The times of daily commands on a ring with a long history, as ratios to those on a ring with a
 * short one. Both rings run at once, each in one process, and the commands take turns.
 */
public record HistoryComparison(
    Workspace workspace, Build build, Comparison.Settings settings, Consumer<String> progress) {
  private static final int FEW = 10;
  private static final int MANY = 1000;

  /** Runs a command, and returns its seconds. */
  private interface Timed<T> {
    double on(T ring) throws IOException, InterruptedException;
  }

  /** Measures the commands, and leaves no ring running. */
  public void measure(Consumer<Row> rows) throws IOException, InterruptedException {
    TrialRing young = new TrialRing(workspace, build);
    TrialRing old = new TrialRing(workspace, build);
    try {
      young.create(settings.ringOptions());
      start(young, FEW);
      progress.accept("creating a second ring");
      old.create(settings.ringOptions()); // Only now are the first ring's ports taken.
      start(old, MANY);
      compare(young, old, rows);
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

  private void compare(TrialRing young, TrialRing old, Consumer<Row> rows)
      throws IOException, InterruptedException {
    rows.accept(inTurns(Goal.RECORDS, "sign FILE", young, old, TrialRing::sign));
    rows.accept(inTurns(Goal.RECORDS, "status", young, old, TrialRing::status));
    rows.accept(
        inTurns(
            Goal.RECORDS_CHECKED,
            "doctor",
            young,
            old,
            ring -> ring.run(List.of("doctor")).seconds()));
    progress.accept("handing both rings over to people");
    TrialCards cards = new TrialCards(workspace.newDirectory("people").resolve("cards"));
    TrialApprover few = TrialApprover.handOver(young, cards);
    TrialApprover many = TrialApprover.handOver(old, cards);
    rows.accept(inTurns(Goal.RECORDS_CHECKED, "approve", few, many, TrialApprover::approve));
    rows.accept(inTurns(Goal.RECORDS_CHECKED, "inbox", few, many, person -> person.time("inbox")));
    rows.accept(
        inTurns(Goal.RECORDS_CHECKED, "doctor --card", few, many, person -> person.time("doctor")));
  }

  private <T> Row inTurns(Goal goal, String name, T young, T old, Timed<T> command)
      throws IOException, InterruptedException {
    Build few = new Build(FEW + " records", build.launcher());
    Build many = new Build(MANY + " records", build.launcher());
    // The nodes load their code, and the client verifies the records that are new to it.
    progress.accept(
        String.format(
            Locale.ROOT,
            "%s, first run: %.2f s with %s, %.2f s with %s",
            name,
            command.on(old),
            many.label(),
            command.on(young),
            few.label()));
    Samples samples = new Samples("s");
    for (int i = 0; i < settings.rounds() * settings.repeats(); i++) {
      for (Build turn : i % 2 == 0 ? List.of(many, few) : List.of(few, many)) {
        samples.add(turn, command.on(turn.equals(few) ? young : old));
      }
    }
    return samples.row(
        goal,
        name + " with " + many.label(),
        many,
        few,
        "; the client has seen the records before");
  }
}
