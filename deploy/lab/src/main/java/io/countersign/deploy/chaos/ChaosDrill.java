package io.countersign.deploy.chaos;

import io.countersign.deploy.judge.Judge;
import io.countersign.deploy.judge.Verdict;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A chaos test on real processes. Creates a temporary ring, injects faults while clients request
 * signatures, heals the ring, and has the judge check that no accepted request was lost or signed
 * twice (I6). Not thread-safe.
 */
public final class ChaosDrill {
  private static final Duration START = Duration.ofMinutes(8);
  private static final Duration HEAL = Duration.ofMinutes(2);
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
        Files.writeString(report.resolve("public.pem"), pem(ring.ring()));
        runWorkloadWithFaults(ring, stage.cards(), faults, history);
      } finally {
        keepOutput(folder);
      }
      collect(folder);
    }
    progress.accept("judging the history and the nodes' logs");
    return Judge.judge(report);
  }

  private void runWorkloadWithFaults(
      ChaosRing ring, Path cards, FaultCatalog faults, HistoryWriter history)
      throws IOException, InterruptedException {
    Random random = new Random(settings.seed());
    long end = System.nanoTime() + settings.length().toNanos();
    long deadline = end + HEAL.plus(SETTLE).toNanos();
    history.add(
        "begin",
        Map.of(
            "title", settings.title(), "key", LocalPlan.MAIN, "machines", machines(ring.ring())));
    List<Client> clients = new ArrayList<>();
    BooleanSupplier over = () -> System.nanoTime() > end || isEnough(clients);
    try (Approvers approvers =
        Approvers.open(
            settings.plan(), cards, ring, history, () -> System.nanoTime() > deadline, clock)) {
      for (int i = 0; i < settings.clients(); i++) {
        Random own = new Random(random.nextLong());
        clients.add(new Client(ring, approvers, history, own, settings.pauseMillis(), over));
      }
      List<Callable<Boolean>> all = new ArrayList<>(clients);
      FaultBudget bounds =
          new FaultBudget(settings.plan().threshold(), Set.copyOf(ring.coordinators()));
      AtomicInteger numbers = new AtomicInteger();
      for (int i = 0; i < settings.nemeses() && !faults.kinds().isEmpty(); i++) {
        Random own = new Random(random.nextLong());
        all.add(new Nemesis(ring, faults, bounds, history, numbers, own, progress, over));
      }
      runConcurrently(all);
      history.add("healed", Map.of());
      heal(ring, approvers);
    }
    List<Client.Open> asked = clients.stream().flatMap(one -> one.asked().stream()).toList();
    progress.accept("checking the final state of " + asked.size() + " requests");
    new FinalCheck(ring, history).settle(asked, SETTLE);
  }

  private boolean isEnough(List<Client> clients) {
    return settings.documents() > 0
        && clients.stream().mapToInt(one -> one.asked().size()).sum() >= settings.documents();
  }

  private void heal(ChaosRing ring, Approvers approvers) throws InterruptedException {
    progress.accept("all faults are over; waiting for the ring to recover");
    if (!ring.awaitAll(HEAL)) {
      progress.accept("not all nodes are up " + HEAL.toSeconds() + " s after the last fault");
    }
    long end = System.nanoTime() + SETTLE.toNanos();
    while (!approvers.isDone() && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Runs the tasks concurrently and waits for all of them. */
  private static void runConcurrently(List<Callable<Boolean>> all)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(all.size());
    try {
      for (Future<Boolean> one : threads.invokeAll(all)) {
        boolean unused = one.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("the drill failed: " + e.getCause(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private List<String> machines(Ring ring) {
    List<String> deciding =
        Approvers.deciding(settings.plan()).stream().flatMap(List::stream).toList();
    return ring.record().agents().stream()
        .map(RingRecord.AgentEntry::name)
        .filter(name -> !deciding.contains(name))
        .toList();
  }

  private static String pem(Ring ring) {
    byte[] key = ring.key(LocalPlan.MAIN).orElseThrow().publicKey().getEncoded();
    String text = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(key);
    return "-----BEGIN PUBLIC KEY-----\n" + text + "\n-----END PUBLIC KEY-----\n";
  }

  /** Copies the nodes' console output, which shows why a node exited or did not rejoin. */
  private void keepOutput(RingFolder folder) throws IOException {
    for (String node : folder.nodeNames()) {
      Path run = folder.node(node).run();
      if (!Files.isDirectory(run)) {
        continue;
      }
      Path kept = Files.createDirectories(report.resolve("output").resolve(node));
      try (DirectoryStream<Path> files = Files.newDirectoryStream(run, "*.{log,out}*")) {
        for (Path file : files) {
          Files.copy(file, kept.resolve(file.getFileName()));
        }
      }
    }
  }

  /** Copies the audit logs and the configuration record for the judge. */
  private void collect(RingFolder folder) throws IOException, InterruptedException {
    for (String node : folder.nodeNames()) {
      Path log = folder.node(node).path().resolve("log");
      SystemCommand.run(
          "cp", "-r", log.toString(), report.resolve("logs").resolve(node).toString());
    }
    Files.write(
        report.resolve("ring.jws"),
        Files.readString(folder.record()).getBytes(StandardCharsets.US_ASCII));
  }
}
