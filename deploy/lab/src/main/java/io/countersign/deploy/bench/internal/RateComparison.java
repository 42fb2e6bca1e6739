package io.countersign.deploy.bench.internal;

import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.bench.Orders;
import io.countersign.deploy.bench.RateBench;
import io.countersign.deploy.bench.RingBench;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The signing rates of two builds' rings. A batch is signed by each build's own command, and single
 * requests come from this build's client.
 */
public final class RateComparison implements Comparison.Part {
  private static final String RSA_KEY = "main";
  private static final String UNIT = "per second";

  private final Workspace workspace;
  private final Set<Goal> wanted;
  private final Load load;
  private final SecretArithmetic engine;
  private final Consumer<String> progress;
  private final Map<Build, List<RsaRound>> batches = new HashMap<>();
  private final Samples batch = new Samples(UNIT);
  private final Samples rsa = new Samples(UNIT);
  private final Samples ed25519 = new Samples(UNIT);

  /**
   * The work after each start of a ring.
   *
   * @param files those of the one batch
   * @param warmUp the single requests for each key that do not count
   * @param count the single requests of one measurement
   * @param repeats the measurements of single requests for each key
   */
  public record Load(int files, int warmUp, int count, int repeats, int inFlight) {}

  /**
   * Creates the comparison.
   *
   * @param wanted some of {@code BATCHRATE}, {@code RSARATE} and {@code EDRATE}
   */
  public RateComparison(
      Workspace workspace,
      Set<Goal> wanted,
      Load load,
      SecretArithmetic engine,
      Consumer<String> progress) {
    this.workspace = workspace;
    this.wanted = wanted;
    this.load = load;
    this.engine = engine;
    this.progress = progress;
  }

  @Override
  public void measure(Build build, TrialRing ring) throws IOException, InterruptedException {
    if (wanted.contains(Goal.RSARATE) || wanted.contains(Goal.BATCHRATE)) {
      withWarmKey(ring.folder(), RSA_KEY, rates -> measureRsa(build, rates));
    }
    if (wanted.contains(Goal.EDRATE)) {
      withWarmKey(ring.folder(), ring.ed25519Key(), rates -> measureEd25519(build, rates));
    }
  }

  @FunctionalInterface
  private interface Measurement {
    void run(RateBench rates) throws IOException, InterruptedException;
  }

  private void withWarmKey(RingFolder folder, String name, Measurement measurement)
      throws IOException, InterruptedException {
    try (Session session = Session.open(folder);
        Orders orders = new Orders(folder, session.ring(), session.key(name), session.requests())) {
      Ring.KeySet key = session.key(name);
      progress.accept("warming up key " + name);
      new RingBench(folder, session.ring(), key, session.api(), orders, engine, progress)
          .connect(load.inFlight);
      RateBench rates =
          new RateBench(folder, session.access(), key, session.api(), orders, engine, progress);
      if (load.warmUp > 0) {
        var _ = rates.singleRun(load.warmUp, load.inFlight);
      }
      measurement.run(rates);
    }
  }

  private void measureRsa(Build build, RateBench rates) throws IOException, InterruptedException {
    if (wanted.contains(Goal.RSARATE)) {
      for (RsaRound round : rates.singleRounds(load.count, load.inFlight, load.repeats)) {
        addRsa(build, round.run().rate());
      }
    }
    if (wanted.contains(Goal.BATCHRATE)) {
      rates.batchRounds(workspace, build, load.files, 1).forEach(round -> addBatch(build, round));
    }
  }

  private void measureEd25519(Build build, RateBench rates)
      throws IOException, InterruptedException {
    for (int i = 0; i < load.repeats; i++) {
      ed25519.add(build, rates.singleRun(load.count, load.inFlight).rate());
    }
  }

  void addRsa(Build build, double rate) {
    rsa.add(build, rate);
  }

  void addBatch(Build build, RsaRound round) {
    batches.computeIfAbsent(build, _ -> new ArrayList<>()).add(round);
    batch.add(build, round.run().rate());
  }

  @Override
  public List<Row> rows(Build own, Build other) {
    List<Row> rows = new ArrayList<>();
    if (wanted.contains(Goal.BATCHRATE)) {
      rows.add(share(own, other));
      rows.add(
          batch.row(Goal.BATCHRATE, "rate of a batch of " + load.files + " files", own, other, ""));
    }
    if (wanted.contains(Goal.BATCHRATE) && wanted.contains(Goal.RSARATE)) {
      rows.add(batchAgainstSingle(own, other));
    }
    if (wanted.contains(Goal.RSARATE)) {
      rows.add(rsa.row(Goal.RSARATE, "rate of single RSA requests", own, other, ""));
    }
    if (wanted.contains(Goal.EDRATE)) {
      rows.add(ed25519.row(Goal.EDRATE, "rate of single Ed25519 requests", own, other, ""));
    }
    return rows;
  }

  private Row share(Build own, Build other) {
    Row row = RsaRound.shareRow(batches.getOrDefault(own, List.of()));
    Row others = RsaRound.shareRow(batches.getOrDefault(other, List.of()));
    return Goal.ARITHMETIC.row(
        row.name(),
        row.ratio(),
        String.format(
            Locale.ROOT,
            "%s; %s %.2f, %s",
            row.detail(),
            other.label(),
            others.ratio(),
            others.detail()));
  }

  private Row batchAgainstSingle(Build own, Build other) {
    return Goal.BATCH_TO_SINGLE.row(
        "rate of a batch / that of single RSA requests",
        batch.median(own) / rsa.median(own),
        String.format(
            Locale.ROOT,
            "from %.2f to %.2f at the extremes; %s %.2f",
            batch.spread(own).least() / rsa.spread(own).most(),
            batch.spread(own).most() / rsa.spread(own).least(),
            other.label(),
            batch.median(other) / rsa.median(other)));
  }
}
