package io.countersign.deploy.simulate;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.status.Overview;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.JournalStore;
import io.countersign.deploy.audit.LogAudit;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import io.countersign.sheets.internal.changes.History;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures what users wait for in a ring of a given size. All nodes run on the calling thread, so
 * its CPU time is the whole cost, also on a busy machine.
 */
public final class Growth {
  private static final LocksView NO_LOCKS = new LocksView(List.of());
  private static final int SIGNATURES = 10;
  private static final int ROUNDS = 2;
  private static final int CHAIN_ROUNDS = 5;
  private static final int STATE_AGE = 10;
  private static final int QUICK_ROUNDS = 20;
  private static final Duration START = Duration.ofSeconds(4);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final double MIB = 1 << 20;

  /** The size of a ring. */
  public record Size(int requests, int keys, int people, int records) {}

  /**
   * One measurement.
   *
   * @param whole true if the work covers the whole ring or its history, and may grow with it
   */
  public record Cost(String name, boolean whole, double value, String unit) {}

  private interface Step<T> {
    T run() throws IOException;
  }

  private final Size size;
  private final Path folder;
  private final int divisor;
  private final List<Cost> costs = new ArrayList<>();
  private int asked;

  @SuppressWarnings("UnusedVariable") // Keeps a result reachable while the heap is measured.
  private @Nullable Object held;

  private Growth(Size size, Path folder, boolean brief) {
    this.size = size;
    this.folder = folder;
    this.divisor = brief ? QUICK_ROUNDS : 1;
  }

  /**
   * Builds a ring and measures it.
   *
   * @param folder an empty directory for its files
   * @param brief true to take each figure once, instead of the least of several rounds
   */
  public static List<Cost> measure(Size size, Path folder, boolean brief) throws IOException {
    Growth growth = new Growth(size, folder, brief);
    World first = World.of(1, null);
    GrownRing grown = new GrownRing(first, size);
    growth.records(first, grown);
    growth.catchUp(
        grown,
        "a device catches up: its work and the coordinator's",
        "the same, plus the wait for probes",
        site -> site.devices.get(0));
    growth.catchUp(
        grown,
        "a coordinator catches up: its work and the devices'",
        "the same, plus the wait for answers",
        site -> site.coordinator);
    StoredRequests.write(first, size.requests(), growth.journal(), folder.resolve("log"));
    growth.auditLog(grown.fixture());
    growth.running(
        new World(first.seed(), first.timeline(), first.trace(), grown.fixture(), first.actors()),
        grown.records());
    return List.copyOf(growth.costs);
  }

  private Path journal() {
    return folder.resolve("journal");
  }

  private void records(World world, GrownRing grown) throws IOException {
    List<String> texts = grown.records();
    Octets pin = world.known().ring().genesis();
    RecordFiles files = new RecordFiles(folder.resolve("ring.jws"));
    time(
        "a client verifies and stores all records",
        true,
        1,
        () -> {
          Ring behind = Ring.pinned(texts.get(0), pin);
          for (int sequence = 1; sequence < texts.size(); sequence++) {
            files.add(behind, sequence, texts.get(sequence));
          }
          return behind;
        });
    Step<Ring> read =
        () -> {
          Ring ring = Ring.pinned(texts.get(0), pin);
          files.apply(ring, next -> {});
          return ring;
        };
    Ring ring = time("start a node: verify all records", true, CHAIN_ROUNDS, read);
    heap("heap of the ring in every process", read);
    files.keep(0, texts.get(0));
    StateCache cache = new StateCache(files.file(0), files.file(0), pin, Optional.empty());
    require(cache.load().hash().equals(ring.hash()), "the cached state is not the last one");
    time("start a command: load the cached state", true, ROUNDS, cache::load);
    Configuration more = grown.withPerson(0);
    time(
        "check a change and describe it to approvers",
        true,
        ROUNDS,
        () -> {
          List<RingRecord.AgentEntry> agents = more.record().agents();
          Configuration next =
              RingChange.of(ring)
                  .put(agents.get(agents.size() - 1))
                  .policy(policy -> more.policy())
                  .configuration(world.now());
          return ConfigurationDiff.between(ring.configuration(), next);
        });
    time(
        "ring history",
        true,
        CHAIN_ROUNDS,
        () -> {
          History history = new History(texts.get(0), pin);
          texts.stream().skip(1).forEach(history::add);
          return history;
        });
  }

  private void catchUp(GrownRing grown, String work, String withWaits, Function<Site, Node> behind)
      throws IOException {
    Duration waited =
        time(
            work,
            true,
            ROUNDS,
            () -> {
              World world = World.of(1, grown.fixture(), Optional.empty(), null);
              try (Site site = new Site(world, Optional.empty())) {
                return CatchUp.run(site, behind.apply(site), grown.records());
              }
            });
    double total = costs.get(costs.size() - 1).value() + waited.toNanos() / 1e6;
    costs.add(new Cost(withWaits, true, total, "ms"));
  }

  private void auditLog(FixtureRing known) throws IOException {
    Path log = folder.resolve("log");
    LogOwner owner = LogOwners.of(Site.COORDINATOR, known.identity(Site.COORDINATOR));
    time(
        "start a node: open its audit log",
        true,
        ROUNDS,
        () -> {
          try (NodeLog open = NodeLog.open(log, owner, Clock.systemUTC(), entry -> {})) {
            return open.head();
          }
        });
    LogAudit audit = new LogAudit(known.ring());
    require(
        time("audit verify", true, ROUNDS, () -> audit.audit(log, Optional.empty())).isSound(),
        "the audit log does not verify");
  }

  private void running(World world, List<String> records) throws IOException {
    Step<JournalFile> open =
        () -> {
          try (JournalFile file = JournalFile.open(journal(), Clock.systemUTC())) {
            return file;
          }
        };
    time("start the coordinator: read its journal", true, ROUNDS, open);
    heap("heap of the journal's index", open);
    try (JournalStore store = StoredRequests.store(world, journal());
        Site site = new Site(world, Optional.empty())) {
      site.coordinator.keepJournalIn(store);
      site.start();
      Duration end = world.timeline().now().plus(START);
      while (world.timeline().step(end)) {
        // Let the devices arm, and the coordinator read its latest requests.
      }
      CoordinatorCommand.Found signed =
          time(SIGNATURES + " signatures, all nodes together", false, 3 * ROUNDS, () -> sign(site));
      lists(site);
      evidence(world.known().ring(), signed, records);
      require(world.trace().broken().isEmpty(), "an invariant broke: " + world.trace().broken());
    }
  }

  private CoordinatorCommand.Found sign(Site site) {
    List<CoordinatorCommand.Found> all = new ArrayList<>();
    for (int i = 0; i < Math.max(1, SIGNATURES / divisor); i++) {
      Client.Order order = StoredRequests.order(size.requests() + asked);
      SignedRequest request =
          Client.request(site.world, new Random(asked), order, TIMEOUT.toSeconds() * 10);
      site.checker.asks(request.id(), order.document());
      CoordinatorCommand.Reply reply =
          ask(site, to -> new CoordinatorCommand.Submit(request, order.document(), to));
      while (!(reply instanceof CoordinatorCommand.Found found && found.view().over())) {
        require(
            reply instanceof CoordinatorCommand.Accepted
                || reply instanceof CoordinatorCommand.Found,
            "a request was answered with " + reply);
        reply = ask(site, to -> new CoordinatorCommand.Show(request.id(), Client.NAME, START, to));
      }
      require(found.signature().isPresent(), "a request ended as " + found.view());
      all.add(found);
    }
    return all.get(0);
  }

  private void lists(Site site) throws IOException {
    Ring ring = site.world.known().ring();
    time(
        "list a requester's requests",
        false,
        QUICK_ROUNDS,
        () ->
            this.<CoordinatorCommand.RequestList>ask(
                site, to -> new CoordinatorCommand.ListRequests(Client.NAME, to)));
    time(
        "a person's inbox",
        false,
        QUICK_ROUNDS,
        () ->
            this.<CoordinatorCommand.RequestList>ask(
                site, to -> new CoordinatorCommand.ListForAgent(GrownRing.person(0), to)));
    time(
        "status with margins, as for metrics and the console",
        true,
        QUICK_ROUNDS,
        () -> {
          StatusView status = ask(site, to -> new CoordinatorCommand.GetStatus(Client.NAME, to));
          return Json.write(
              List.of(
                  Overview.of(
                      new Facts(
                          ring,
                          Instant.ofEpochSecond(status.time()),
                          Optional.of(new Facts.Reports(status, NO_LOCKS, List.of(), List.of())),
                          List.of()),
                      List.of()),
                  Margin.ofApprovers(status, NO_LOCKS, ring)));
        });
  }

  private void evidence(Ring ring, CoordinatorCommand.Found signed, List<String> records)
      throws IOException {
    byte[] file = signed.signature().orElseThrow().evidence().file().withRecords(records).octets();
    costs.add(new Cost("size of one signature's evidence", true, file.length / MIB, "MiB"));
    time(
        "verify that evidence",
        true,
        CHAIN_ROUNDS,
        () -> EvidenceCheck.report(EvidenceFile.parse(file), ring.genesis()));
    Ring state =
        TrustAnchor.of(ring.genesis())
            .verify(records.subList(0, Math.max(1, records.size() - STATE_AGE)));
    List<String> later = TrustAnchor.shorten(records, state);
    Ring pinned = RingState.decodeTrusted(RingState.encode(state));
    require(
        TrustAnchor.of(pinned).verify(later).hash().equals(ring.hash()),
        "the short evidence ends at another record");
    int octets = EvidenceFile.parse(file).withRecords(later).octets().length;
    costs.add(
        new Cost(
            "size of it from a state " + STATE_AGE + " records old",
            false,
            octets / 1024.0,
            "KiB"));
  }

  /** Sends a command to the coordinator, and runs the ring until it answers. */
  private <T> T ask(Site site, Function<ActorRef<T>, CoordinatorCommand> command) {
    List<T> answers = new ArrayList<>();
    Behavior<T> listener =
        Behaviors.receiveMessage(answer -> {
          answers.add(answer);
          return Behaviors.stopped();
        });
    ActorRef<T> line = site.world.actors().systemActorOf(listener, "ask-" + ++asked, Props.empty());
    site.coordinator.api().orElseThrow().tell(command.apply(line));
    Duration end = site.world.timeline().now().plus(TIMEOUT);
    while (answers.isEmpty()) {
      require(site.world.timeline().step(end), "the coordinator does not answer");
    }
    return answers.get(0);
  }

  /** Notes the least CPU time of some rounds, and returns the last result. */
  private <T> T time(String name, boolean whole, int rounds, Step<T> step) throws IOException {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int round = 1; ; round++) {
      long before = threads.getCurrentThreadCpuTime();
      T result = step.run();
      least = Math.min(least, threads.getCurrentThreadCpuTime() - before);
      if (round >= rounds / divisor) {
        costs.add(new Cost(name, whole, least / 1e6, "ms"));
        return result;
      }
    }
  }

  /** Notes the heap that a step's result retains. */
  private void heap(String name, Step<?> step) throws IOException {
    held = step.run();
    long with = usedHeap();
    held = null;
    costs.add(new Cost(name, true, (with - usedHeap()) / MIB, "MiB"));
  }

  private long usedHeap() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    // The serial collector leaves dead objects in place, except in every fourth collection.
    long least = Long.MAX_VALUE;
    for (int i = 0; i < Math.max(1, 4 / divisor); i++) {
      memory.gc();
      least = Math.min(least, memory.getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
