package io.countersign.deploy.bench;

import io.countersign.deploy.bench.Orders.Order;
import io.countersign.deploy.bench.internal.BusyCores;
import io.countersign.deploy.bench.internal.Goal;
import io.countersign.deploy.bench.internal.Spread;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures the CPU cost and throughput of signing on a running local ring, as ratios to the bare
 * exponentiations alone. All nodes and the client run on one machine. Not thread-safe.
 */
public final class RingBench {
  private static final Duration REST = Duration.ofSeconds(4);
  private static final int RESTS = 3;
  private static final int ROUNDS = 5;
  private static final int BATCH = 250;
  private static final int LONGEST_BATCH = 1_000;
  private static final int LONGEST_WARM_UP = 4_000;
  private static final double SETTLED = 0.97;

  private static final int FEW = 8;

  private final Ring.KeySet key;
  private final SecretArithmetic engine;
  private final SigningLoad load;
  private final Orders orders;
  private final ProcessCosts devices;
  private final ProcessCosts coordinators;
  private final ProcessCosts agents;
  private final ProcessCosts allNodes;
  private final Consumer<String> progress;

  /**
   * Creates the benchmark.
   *
   * @param key the key to sign with
   * @param engine the engine that the ring's devices use
   * @param progress receives progress messages
   * @throws IOException if a participating node is not running
   */
  public RingBench(
      RingFolder folder,
      Ring ring,
      Ring.KeySet key,
      ApiClient api,
      Orders orders,
      SecretArithmetic engine,
      Consumer<String> progress)
      throws IOException {
    this.key = key;
    this.engine = engine;
    this.load = new SigningLoad(api, orders);
    this.orders = orders;
    this.devices =
        ProcessCosts.of(
            folder, key.record().devices().stream().map(KeyRecord.Device::name).toList());
    this.coordinators = ProcessCosts.of(folder, names(ring, Role.COORDINATOR));
    this.agents = ProcessCosts.of(folder, names(ring, Role.AGENTS));
    this.allNodes = ProcessCosts.ofRunning(folder, folder.nodeNames());
    this.progress = progress;
  }

  private static List<String> names(Ring ring, Role role) {
    return ring.inForce(role).stream().map(Ring.Party::name).toList();
  }

  /** Measures resident memory at rest. Call before the ring has done any work. */
  public Row memory() {
    return Row.reported(
        "resident memory of the largest device process at rest",
        devices.largestResidentMebibytes(),
        "MiB",
        devices.processes().size()
            + " devices; the largest coordinator "
            + Math.round(coordinators.largestResidentMebibytes())
            + " MiB, approvers' node "
            + Math.round(agents.largestResidentMebibytes()));
  }

  /**
   * Signs until the cost per signature stops falling. JIT compilation goes on for some minutes
   * after a ring starts.
   *
   * @return the number of signatures made
   */
  public int warmUp(int inFlight) throws IOException, InterruptedException {
    double least = Double.MAX_VALUE;
    int dearer = 0;
    int made = 0;
    while (dearer < 3 && made < LONGEST_WARM_UP) {
      List<Order> batch = approved(BATCH);
      double before = signing();
      var _ = load.closed(batch, inFlight);
      made += BATCH;
      double spent = signing() - before;
      dearer = spent < SETTLED * least ? 0 : dearer + 1;
      least = Math.min(least, spent);
      progress.accept(
          String.format(Locale.ROOT, "warming up: %d made, %.1f ms each", made, spent / BATCH));
    }
    return made;
  }

  /** Warms up with a fixed number of signatures. */
  public void warmUp(int count, int inFlight) throws IOException, InterruptedException {
    for (int made = 0; made < count; made += LONGEST_BATCH) {
      progress.accept("warming up: " + made + " of " + count + " made");
      var _ = load.closed(approved(Math.min(LONGEST_BATCH, count - made)), inFlight);
    }
  }

  /**
   * Opens client connections a few at a time, because TLS handshakes are slow on a newly started
   * ring.
   */
  public void connect(int clients) throws IOException, InterruptedException {
    for (int come = Math.min(FEW, clients); come <= clients; come += FEW) {
      var _ = load.asking(come, come);
    }
  }

  private List<Order> approved(int count) throws IOException {
    return orders.approved(SigningMode.PARALLEL, count);
  }

  private double signing() {
    return devices.cpuMilliseconds() + coordinators.cpuMilliseconds();
  }

  /** The results of one round. Times are milliseconds of CPU per signature. */
  private record Round(
      double devices, double coordinators, double agents, double rate, double bare, int busy) {
    double ratio() {
      return (devices + coordinators + agents) / bare;
    }
  }

  /**
   * The cost per signature and the throughput.
   *
   * @param rows CPU cost under full load and under light load, then throughput
   * @param perSecond the ring's throughput
   */
  public record Capacity(List<Row> rows, double perSecond) {
    public Capacity {
      rows = List.copyOf(rows);
    }
  }

  /**
   * Measures cost and throughput in a closed loop and reports the median round. Idle CPU use is
   * measured first and subtracted. The baseline is sampled during each round, because a shared
   * machine's speed varies.
   *
   * @param count the number of signatures, at least 5
   */
  public Capacity capacity(int count, int clients) throws IOException, InterruptedException {
    int inFlight = Math.min(clients, count / ROUNDS);
    double[] idle = idle();
    List<Round> rounds = new ArrayList<>();
    List<Double> ofBound = new ArrayList<>();
    List<Double> bounds = new ArrayList<>();
    int t = key.record().threshold();
    BusyCores before = busyCores();
    for (int i = 0; i < ROUNDS; i++) {
      Round round = round(approved(count / ROUNDS), inFlight, idle);
      BusyCores after = busyCores();
      double bound = before.plus(after).bound(t);
      rounds.add(round);
      bounds.add(bound);
      ofBound.add(round.rate() / bound);
      before = after;
    }
    rounds.sort(Comparator.comparingDouble(Round::ratio));
    Round median = rounds.get(ROUNDS / 2);
    Row cost =
        Goal.COST.row(
            "CPU of a parallel " + t + "-of-" + key.n() + " signature, approved to verified",
            median.ratio() / t,
            String.format(
                Locale.ROOT,
                "devices %.2f ms, coordinator %.2f ms, approvers' nodes %.2f ms; bare exponentiation"
                    + " %.2f ms (%s, RSA-%d), %d rounds from %.2f to %.2f, %d in flight,"
                    + " %d turned away as Busy",
                median.devices(),
                median.coordinators(),
                median.agents(),
                median.bare(),
                engine.name(),
                key.modulusBits(),
                ROUNDS,
                rounds.get(0).ratio() / t,
                rounds.get(ROUNDS - 1).ratio() / t,
                inFlight,
                rounds.stream().mapToInt(Round::busy).sum()));
    Spread ratio = Spread.of(ofBound, Double::doubleValue);
    Spread rate = Spread.of(rounds, Round::rate);
    Spread bound = Spread.of(bounds, Double::doubleValue);
    Row throughput =
        Row.reported(
            "signatures per second, approved in advance / what the exponentiations allow",
            ratio.median(),
            "x",
            String.format(
                Locale.ROOT,
                "%s; %.1f per second, %s; bound %.1f, %s; %d cores, %d in flight",
                ratio.range(),
                rate.median(),
                rate.range(),
                bound.median(),
                bound.range(),
                Runtime.getRuntime().availableProcessors(),
                inFlight));
    return new Capacity(List.of(cost, lightCost(count / ROUNDS, idle), throughput), rate.median());
  }

  private BusyCores busyCores() throws IOException, InterruptedException {
    return BareExponentiation.onAllCores(engine, key.modulus(), allNodes::cpuMilliseconds);
  }

  /** Measures the cost with few requests in flight, where batching saves little. */
  private Row lightCost(int count, double[] idle) throws IOException, InterruptedException {
    int inFlight = Math.min(FEW, count);
    Round light = round(approved(count), inFlight, idle);
    return Row.reported(
        "the same with " + inFlight + " in flight",
        light.ratio() / key.record().threshold(),
        "x",
        String.format(
            Locale.ROOT,
            "devices %.2f ms, coordinator %.2f ms; bare exponentiation %.2f ms; one round, %.1f per"
                + " second",
            light.devices(),
            light.coordinators(),
            light.bare(),
            light.rate()));
  }

  /**
   * Returns idle CPU use in milliseconds per second, in the order of {@link #spent}. Takes the
   * minimum of several samples, so that compilation and garbage collection left over from earlier
   * work are not counted as idle use.
   */
  private double[] idle() throws InterruptedException {
    double[] least = {Double.MAX_VALUE, Double.MAX_VALUE, Double.MAX_VALUE};
    for (int rest = 0; rest < RESTS; rest++) {
      double[] before = spent();
      TimeUnit.MILLISECONDS.sleep(REST.toMillis());
      double[] after = spent();
      Arrays.setAll(least, i -> Math.min(least[i], (after[i] - before[i]) / REST.toSeconds()));
    }
    return least;
  }

  private Round round(List<Order> wanted, int inFlight, double[] idle)
      throws IOException, InterruptedException {
    double[] before = spent();
    SigningLoad.Measured measured;
    double bare;
    try (BareExponentiation beside = BareExponentiation.begin(engine, key.modulus())) {
      measured = load.closed(wanted, inFlight);
      bare = beside.milliseconds();
    }
    double[] after = spent();
    double[] each = new double[idle.length];
    for (int i = 0; i < each.length; i++) {
      each[i] = Math.max(0, after[i] - before[i] - idle[i] * measured.seconds()) / wanted.size();
    }
    return new Round(each[0], each[1], each[2], measured.rate(), bare, measured.busy());
  }

  private double[] spent() {
    return Stream.of(devices, coordinators, agents)
        .mapToDouble(ProcessCosts::cpuMilliseconds)
        .toArray();
  }

  /**
   * Returns the CPU time of devices and coordinators for one of so many approved signatures, in
   * milliseconds.
   */
  public double cpuPerSignature(int count) throws IOException, InterruptedException {
    List<Order> batch = approved(count);
    double before = signing();
    var _ = load.closed(batch, FEW);
    return (signing() - before) / count;
  }
}
