package io.countersign.deploy.chaos;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.judge.Verdict;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A chaos test on real processes. Creates a temporary ring, injects faults while clients request
 * signatures, waits for the ring to recover, and has the judge check that no accepted request was
 * lost or signed twice (I6). Not thread-safe.
 */
public final class ChaosDrill {
  private static final Duration START = Duration.ofMinutes(8);
  private static final Duration SETTLE = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 200;
  private static final int LINE = 64;

  private final Settings settings;
  private final Path work;
  private final Path report;
  private final Consumer<String> progress;
  private final Clock clock;

  /**
   * Creates the drill.
   *
   * @param work an empty directory for the ring
   * @param report the directory for the judge's input and the HTML report
   * @param progress receives progress messages
   */
  public ChaosDrill(
      Settings settings, Path work, Path report, Consumer<String> progress, Clock clock) {
    this.settings = settings;
    this.work = work;
    this.report = report;
    this.progress = progress;
    this.clock = clock;
  }

  /**
   * Runs the drill and returns the judge's verdict.
   *
   * @throws IOException if the ring does not start, or a fault cannot be injected or undone
   */
  public Verdict run() throws IOException, InterruptedException {
    try (HistoryWriter history = new HistoryWriter(report);
        DrillEnvironment stage = new DrillEnvironment(settings, work)) {
      RingFolder folder = stage.ring(progress, clock);
      FaultCatalog faults =
          new FaultCatalog(
              settings.kinds(),
              settings.lasting(),
              (kind, why) -> {
                progress.accept("skipping fault kind " + kind + ": " + why);
                history.add("skipped", Map.of("kind", kind, "why", why));
              });
      JavaCommand.Surroundings surroundings = stage.prepare(folder, faults, report.resolve("logs"));
      try (ChaosRing ring =
          new ChaosRing(
              folder,
              surroundings,
              what -> history.add("supervised", Map.of("what", what)),
              clock)) {
        progress.accept("starting " + folder.nodeNames().size() + " nodes");
        ring.start();
        if (!ring.awaitAll(START)) {
          throw new IOException("the ring is not up after " + START.toSeconds() + " s");
        }
        runWorkloadWithFaults(ring, stage, faults, history);
      } finally {
        for (String node : folder.nodeNames()) {
          keepOutput(folder.node(node), report);
        }
      }
      collect(folder);
    }
    progress.accept("judging the history and the nodes' logs");
    return Judge.judge(report);
  }

  private void runWorkloadWithFaults(
      ChaosRing ring, DrillEnvironment stage, FaultCatalog faults, HistoryWriter history)
      throws IOException, InterruptedException {
    AtomicBoolean settled = new AtomicBoolean();
    try (Approvers people =
        new Approvers(settings.plan(), stage.cards(), ring, history, settled::get, clock)) {
      FaultBudget budget =
          new FaultBudget(settings.plan().threshold(), Set.copyOf(ring.coordinators()));
      Path output = PrivateFiles.folder(report.resolve("output"));
      Operator operator = new Operator(ring, people, work, output.resolve("operator.log"));
      MemberChanges members = new MemberChanges(operator, people);
      ShareChanges shares = new ShareChanges(settings.plan(), ring, operator, budget);
      stage.addChanges(
          faults,
          members,
          shares,
          new Restores(ring, operator, shares, people, budget, work, report));
      progress.accept("enrolling the people who approve");
      members.enrolPeople(settings.plan());
      addEd25519Key(operator);
      for (String key : ring.documentKeys()) {
        String file = key.equals(LocalPlan.MAIN) ? "public.pem" : "public-" + key + ".pem";
        Files.writeString(report.resolve(file), pem(ring.ring(), key));
      }
      history.add(
          "begin",
          Map.of(
              "title",
              settings.title(),
              "key",
              LocalPlan.MAIN,
              "machines",
              machines(ring.ring()),
              "coordinators",
              ring.coordinators()));

      Recovery recovery = new Recovery(ring, history, progress);
      List<Client.Open> asked = signUnderFaults(ring, people, faults, budget, recovery, history);
      history.add("healed", Map.of());
      progress.accept("all faults are over; waiting for the ring to recover");
      recovery.check("the last fault");
      awaitDecisions(people);
      progress.accept("checking the final state of " + asked.size() + " requests");
      new FinalCheck(ring, people, history).settle(asked, SETTLE);
      settled.set(true);
      awaitDecisions(people);
    }
  }

  private void addEd25519Key(Operator operator) throws IOException, InterruptedException {
    if (Sodium.isUsable()) {
      progress.accept("adding an Ed25519 key");
      operator.run(
          "key", "add", ChaosRing.ED25519_KEY, "--type=ed25519", "--as=any", "--unattended");
    } else {
      progress.accept("libsodium is missing, so only an RSA key signs");
    }
  }

  /** Runs the clients and nemeses, and returns all requests. */
  private List<Client.Open> signUnderFaults(
      ChaosRing ring,
      Approvers people,
      FaultCatalog faults,
      FaultBudget budget,
      Recovery recovery,
      HistoryWriter history)
      throws IOException, InterruptedException {
    Random random = new Random(settings.seed());
    long end = System.nanoTime() + settings.length().toNanos();
    FaultTally tally = new FaultTally();
    List<Client> clients = new ArrayList<>();
    BooleanSupplier over =
        () -> System.nanoTime() > end || recovery.hasFailed() || isEnough(clients, tally, faults);
    // A change that has begun is finished under load and faults.
    BooleanSupplier quiet = () -> over.getAsBoolean() && !tally.isChanging();
    for (int i = 0; i < settings.clients(); i++) {
      Random own = new Random(random.nextLong());
      clients.add(new Client(ring, people, history, own, settings.pauseMillis(), quiet));
    }
    List<Callable<Boolean>> all = new ArrayList<>(clients);
    Client polled = new Client(ring, people, history, new Random(~settings.seed()), 0, quiet);
    clients.add(polled);
    faults.add(
        SystemCommand.missing(SyncFaults.NEEDS), Map.of(SlowDisk.KIND, new SlowDisk(ring, polled)));
    Map<Boolean, List<String>> byOperator =
        faults.kinds().stream().collect(Collectors.partitioningBy(Settings.CHANGES::contains));
    List<List<String>> nemeses =
        new ArrayList<>(
            Collections.nCopies(settings.nemeses(), byOperator.getOrDefault(false, List.of())));
    if (settings.nemeses() > 0) {
      nemeses.add(byOperator.getOrDefault(true, List.of()));
    }
    nemeses.removeIf(List::isEmpty);
    if (nemeses.isEmpty() && settings.faultCount() > 0) {
      throw new IOException(
          "--fault-count cannot be reached without faults: change --faults or --at-once");
    }
    BiFunction<List<String>, BooleanSupplier, Nemesis> nemesis =
        (kinds, stop) -> {
          Random own = new Random(random.nextLong());
          return new Nemesis(
              ring, faults, kinds, budget, history, tally, recovery, own, progress, stop);
        };
    for (List<String> kinds : nemeses) {
      all.add(nemesis.apply(kinds, Settings.CHANGES.containsAll(kinds) ? over : quiet));
    }
    if (!nemeses.isEmpty() && settings.lasting().isEmpty()) {
      Nemesis patient = nemesis.apply(faults.kinds(), over);
      all.add(() -> patient.injectOutages(() -> Duration.ofNanos(end - System.nanoTime())));
    }
    runConcurrently(all);
    List<String> undrawn = tally.undrawn(faults.kinds());
    if (!undrawn.isEmpty()) {
      progress.accept("the drill ended before it drew " + String.join(", ", undrawn));
    }
    return clients.stream().flatMap(one -> one.asked().stream()).toList();
  }

  private boolean isEnough(List<Client> clients, FaultTally tally, FaultCatalog faults) {
    if (settings.faultCount() > 0) {
      return tally.hasReached(settings.faultCount(), faults.kinds())
          && clients.stream().mapToInt(Client::signed).sum() >= settings.documents();
    }
    return settings.documents() > 0
        && clients.stream().mapToInt(one -> one.asked().size()).sum() >= settings.documents();
  }

  private static void awaitDecisions(Approvers approvers) throws InterruptedException {
    long end = System.nanoTime() + SETTLE.toNanos();
    while (!approvers.isDone() && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Runs the tasks concurrently and waits for all of them, or for the first failure. */
  private static void runConcurrently(List<Callable<Boolean>> all)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(all.size());
    try {
      CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
      for (Callable<Boolean> task : all) {
        var _ = ended.submit(task);
      }
      for (int i = 0; i < all.size(); i++) {
        var _ = ended.take().get();
      }
    } catch (ExecutionException e) {
      throw new IOException("the drill failed: " + e.getCause(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static List<String> machines(Ring ring) {
    return ring.record().agents().stream()
        .filter(agent -> !agent.node().isEmpty() && !agent.revoked())
        .map(RingRecord.AgentEntry::name)
        .toList();
  }

  private static String pem(Ring ring, String name) {
    byte[] key = ring.key(name).orElseThrow().verificationKey().getEncoded();
    String text = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(key);
    return "-----BEGIN PUBLIC KEY-----\n" + text + "\n-----END PUBLIC KEY-----\n";
  }

  /** Copies a node's console output, which shows why it exited or did not rejoin. */
  static void keepOutput(RingFolder.NodeFolder node, Path report) throws IOException {
    if (!Files.isDirectory(node.run())) {
      return;
    }
    Path kept = Files.createDirectories(report.resolve("output").resolve(node.name()));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(node.run(), "*.{log,out}*")) {
      for (Path file : files) {
        Files.copy(file, kept.resolve(file.getFileName()));
      }
    }
  }

  /** Copies a node's audit log for the judge. */
  static void keepLog(RingFolder.NodeFolder node, Path report)
      throws IOException, InterruptedException {
    copy(node.path().resolve("log"), report.resolve("logs").resolve(node.name()));
  }

  private static void copy(Path from, Path to) throws IOException, InterruptedException {
    SystemCommand.run("cp", "-r", from.toString(), to.toString());
  }

  /** Copies the audit logs and the configuration records for the judge. */
  private void collect(RingFolder folder) throws IOException, InterruptedException {
    for (String node : folder.nodeNames()) {
      keepLog(folder.node(node), report);
    }
    Path first = NodeConfigReader.read(folder.coordinators().get(0).config()).recordFile();
    copy(RecordFolder.beside(first).path(), report.resolve("records"));
    Files.write(
        report.resolve("ring.jws"),
        Files.readString(folder.record()).getBytes(StandardCharsets.US_ASCII));
  }
}
