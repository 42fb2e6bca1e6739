package io.countersign.deploy.bench;

import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.bench.internal.Build;
import io.countersign.deploy.bench.internal.BusyCores;
import io.countersign.deploy.bench.internal.Goal;
import io.countersign.deploy.bench.internal.RateRound;
import io.countersign.deploy.bench.internal.RsaRound;
import io.countersign.deploy.bench.internal.SerialWork;
import io.countersign.deploy.bench.internal.ThreadDump;
import io.countersign.deploy.bench.internal.Workspace;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures signatures per second as a user gets them, against the rate that the bare
 * exponentiations allow on this machine. Nothing is approved in advance and nothing is subtracted:
 * the client, the agents and idle nodes all compete for the cores. For {@code countersign lab
 * bench} only, as it takes internal types. Not thread-safe.
 */
public final class RateBench {
  private static final Pattern BUSY =
      Pattern.compile("(?m)^countersign_refusals_total\\{check=\"busy\"} (\\S+)");

  private static final String SINGLE = "single requests";
  private static final List<Role> REPORTED = List.of(Role.DEVICE, Role.COORDINATOR, Role.AGENTS);

  private final RingFolder folder;
  private final RingAccess access;
  private final ApiClient api;
  private final Ring.KeySet key;
  private final Orders orders;
  private final SigningLoad load;
  private final SecretArithmetic engine;
  private final Consumer<String> progress;

  /** The nodes of each reported role, then all others. */
  private final List<ProcessCosts> groups = new ArrayList<>();

  /**
   * Creates the benchmark.
   *
   * @throws IOException if a node is not running
   */
  public RateBench(
      RingFolder folder,
      RingAccess access,
      Ring.KeySet key,
      ApiClient api,
      Orders orders,
      SecretArithmetic engine,
      Consumer<String> progress)
      throws IOException {
    this.folder = folder;
    this.access = access;
    this.api = api;
    this.key = key;
    this.orders = orders;
    this.load = new SigningLoad(api, orders);
    this.engine = engine;
    this.progress = progress;
    List<String> others = new ArrayList<>(folder.nodeNames());
    for (Role role : REPORTED) {
      List<String> names = access.ring().inForce(role).stream().map(Ring.Party::name).toList();
      groups.add(ProcessCosts.of(folder, names));
      others.removeAll(names);
    }
    groups.add(ProcessCosts.ofRunning(folder, others));
  }

  /** Work that makes signatures, and returns the seconds that it took. */
  @FunctionalInterface
  private interface Signing {
    double run() throws IOException, InterruptedException;
  }

  /** Times {@code countersign sign} with many files, from the start of its process to the end. */
  public Row batch(Workspace workspace, Build build, int files, int rounds)
      throws IOException, InterruptedException {
    return RsaRound.batchRow(files, batchRounds(workspace, build, files, rounds));
  }

  /** Returns the measurements behind {@link #batch}. */
  public List<RsaRound> batchRounds(Workspace workspace, Build build, int files, int rounds)
      throws IOException, InterruptedException {
    List<RsaRound> all = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      Path where = workspace.newDirectory("batch");
      List<String> arguments = new ArrayList<>(List.of("sign", "--wait", "10m"));
      List<Path> documents = new ArrayList<>();
      for (int file = 0; file < files; file++) {
        String name = "file-" + file;
        documents.add(Files.write(where.resolve(name), orders.content()));
        arguments.add(name);
      }
      all.add(
          round(
              "batch",
              files,
              () -> workspace.run(build, folder, where, arguments).successfully().seconds()));
      for (Path document : documents) {
        Octets signature = Octets.of(Files.readAllBytes(Path.of(document + ".sig")));
        if (!orders.verifies(Octets.of(Files.readAllBytes(document)), signature)) {
          throw new NotSignedException("a signature of the batch does not verify");
        }
      }
    }
    return all;
  }

  /**
   * Times requests for which the ring asks its agents, from making each request to verifying its
   * signature.
   *
   * @param count the number of signatures in each round
   */
  public Row single(int count, int inFlight, int rounds) throws IOException, InterruptedException {
    return RsaRound.rateRow(
        Goal.SINGLE,
        "single requests with agents asked, " + Math.min(inFlight, count) + " in flight",
        singleRounds(count, inFlight, rounds));
  }

  /** Returns the measurements behind {@link #single}. */
  public List<RsaRound> singleRounds(int count, int inFlight, int rounds)
      throws IOException, InterruptedException {
    List<RsaRound> all = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      all.add(round(SINGLE, count, asking(count, inFlight)));
    }
    return all;
  }

  /** Times requests as {@link #single} does, without a bound, and so for a key of any type. */
  public RateRound singleRun(int count, int inFlight) throws IOException, InterruptedException {
    return run(SINGLE, count, asking(count, inFlight));
  }

  private Signing asking(int count, int inFlight) {
    return () -> load.asking(count, Math.min(inFlight, count)).seconds();
  }

  /**
   * Measures how much of the serving coordinator's work is serial, for requests as in {@link
   * #single}. One run gives the threads' CPU times, and a second one their stacks.
   */
  public List<Row> coordinator(Workspace workspace, int count, int inFlight)
      throws IOException, InterruptedException {
    progress.accept("sampling the coordinator's threads during twice " + count + " signatures");
    int clients = Math.min(inFlight, count);
    Path scratch = workspace.newDirectory("threads");
    ProcessHandle serving =
        ProcessCosts.of(folder, List.of(api.status().coordinator())).processes().get(0);
    ProcessCosts devices = groups.get(REPORTED.indexOf(Role.DEVICE));

    ThreadDump before = ThreadDump.of(serving, scratch);
    double devicesBefore = devices.cpuMilliseconds();
    var _ = load.asking(count, clients);
    double deviceMillis = (devices.cpuMilliseconds() - devicesBefore) / count;
    ThreadDump after = ThreadDump.of(serving, scratch);

    FutureTask<SigningLoad.Measured> second = new FutureTask<>(() -> load.asking(count, clients));
    new Thread(second, "sampled-load").start();
    try {
      List<ThreadDump> sampled = ThreadDump.during(serving, scratch, () -> !second.isDone());
      SigningLoad.result(second);
      return SerialWork.of(before, after, count, sampled).rows(key.n(), deviceMillis);
    } finally {
      second.cancel(true);
    }
  }

  private RsaRound round(String what, int count, Signing signing)
      throws IOException, InterruptedException {
    BusyCores before = busyCores();
    RateRound run;
    double sampled;
    double sampling;
    try (BareExponentiation beside = BareExponentiation.begin(engine, key.modulus())) {
      double first = beside.spentMilliseconds();
      run = run(what, count, signing);
      sampled = beside.milliseconds();
      sampling = (beside.spentMilliseconds() - first) / count;
    }
    RsaRound round =
        new RsaRound(run, key.record().threshold(), before.plus(busyCores()), sampled, sampling);
    progress.accept(
        String.format(
            Locale.ROOT,
            "%s: %.2f of the bound; arithmetic is %.2f of all CPU",
            what,
            round.ofBound(),
            round.share()));
    return round;
  }

  private BusyCores busyCores() throws IOException, InterruptedException {
    return BareExponentiation.onAllCores(
        engine,
        key.modulus(),
        () -> groups.stream().mapToDouble(ProcessCosts::cpuMilliseconds).sum());
  }

  private RateRound run(String what, int count, Signing signing)
      throws IOException, InterruptedException {
    long busy = busy();
    double[] before = spent();
    double seconds = signing.run();
    double[] each = spent();
    Arrays.setAll(each, i -> (each[i] - before[i]) / count);
    RateRound run =
        new RateRound(count / seconds, busy() - busy, each[0], each[1], each[2], each[3], each[4]);
    progress.accept(
        String.format(
            Locale.ROOT,
            "%s: %d signed in %.1f s, %d turned away; %s",
            what,
            count,
            seconds,
            run.busy(),
            run.cpu()));
    return run;
  }

  /** Returns the CPU milliseconds of each group so far, then those of the clients. */
  private double[] spent() throws IOException {
    double[] spent = new double[groups.size() + 1];
    for (int i = 0; i < groups.size(); i++) {
      spent[i] = groups.get(i).cpuMilliseconds();
    }
    spent[groups.size()] = ProcessCosts.ownAndEndedChildrenMilliseconds();
    return spent;
  }

  /** Asks the coordinator how often it has answered Busy, which {@code sign} retries silently. */
  private long busy() throws InterruptedException {
    byte[] metrics = access.coordinators().get("/v1/metrics", Duration.ZERO);
    return busy(new String(metrics, StandardCharsets.UTF_8));
  }

  static long busy(String metrics) {
    Matcher counter = BUSY.matcher(metrics);
    return counter.find() ? Math.round(Double.parseDouble(counter.group(1))) : 0;
  }
}
