package io.countersign.admin.internal.hosts.update;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.session.LiveRing;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.cures.UnlockAdvice;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.deploy.local.internal.BuildTrial;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** The move of this machine's nodes to the build that the record names. */
public final class MachineUpdate {
  /** A device goes first: the ring can spare it, and its return shows that the build arms. */
  static final List<Role> ORDER =
      List.of(
          Role.DEVICE,
          Role.MESSAGE_SERVER,
          Role.AGENTS,
          Role.COORDINATOR,
          Role.SERVICE,
          Role.SATELLITE,
          Role.HEARTBEAT);

  private static final Duration RECORD_WAIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(500);

  /**
   * The build that the nodes now have.
   *
   * @param nodes each node's result: {@code restarted}, {@code unchanged} or {@code not-running}
   */
  public record Result(Software.Build build, Map<String, String> nodes) {}

  private final Supplier<Optional<BuildSource>> source;
  private final UpdateLimits limits;
  private final Listener listener;

  /**
   * @param source asked for the tarball only if the build is not on this machine yet
   */
  public MachineUpdate(
      Supplier<Optional<BuildSource>> source, UpdateLimits limits, Listener listener) {
    this.source = source;
    this.limits = limits;
    this.listener = listener;
  }

  /** Updates the nodes of the ring with this name, or continues an interrupted update. */
  @SuppressWarnings("try") // The lock is only held.
  public Result run(RingFolder folder, String ring) throws IOException, InterruptedException {
    requireUsable(folder, ring);
    BuildStore store = new BuildStore(PrivateFiles.folder(BuildChoice.store(folder.path())));
    try (ProcessLock lock =
            ProcessLock.tryAcquire(store.path().resolve("lock"))
                .orElseThrow(() -> mistake("another 'node update' is running here: wait for it"));
        LiveRing live = LiveRing.of(Session.current(folder, listener))) {
      return run(
          folder,
          store,
          live,
          party -> new LocalNode(party, folder.node(party.name())),
          Ticker.SYSTEM);
    }
  }

  /** The caller holds the store's lock. */
  Result run(
      RingFolder folder,
      BuildStore store,
      LiveRing live,
      Function<Ring.Party, SupervisedNode> local,
      Ticker ticker)
      throws IOException, InterruptedException {
    Software.Build build =
        live.ring()
            .software()
            .current()
            .orElseThrow(
                () -> mistake("the record names no build: run 'countersign ring software' first"));
    for (String node : folder.nodeNames()) {
      SiteApprovers.in(folder).catchUp(node);
    }
    return new Result(build, update(live, ticker, nodes(folder, live.ring(), local), store, build));
  }

  private static void requireUsable(RingFolder folder, String ring) throws IOException {
    if (folder.nodeNames().isEmpty()) {
      throw mistake("this machine has no node of ring " + ring);
    }
    // Files of another user would be unreadable to the nodes.
    String owner = Files.getOwner(folder.nodes()).getName();
    if (!owner.equals(System.getProperty("user.name"))
        && !Files.getOwner(Path.of("/proc/self")).getName().equals(owner)) {
      throw mistake("the nodes belong to %s: run this with 'sudo -u %1$s'".formatted(owner));
    }
    if (!folder.hasRequester()) {
      throw mistake(
          "only a requester can ask whether the ring can spare a node, and %s is missing: add one"
                  .formatted(folder.clientConfig())
              + " for this machine with 'countersign node new' and 'countersign member add-requester', without --key");
    }
  }

  private static List<SupervisedNode> nodes(
      RingFolder folder, Ring ring, Function<Ring.Party, SupervisedNode> local) {
    return folder.nodeNames().stream()
        .filter(name -> !ring.revokes(name))
        .flatMap(name -> ring.party(name).stream())
        .sorted(Comparator.comparingInt(party -> ORDER.indexOf(party.role())))
        .map(local)
        .toList();
  }

  private Map<String, String> update(
      LiveRing live,
      Ticker ticker,
      List<SupervisedNode> nodes,
      BuildStore store,
      Software.Build build)
      throws IOException, InterruptedException {
    Path directory = store.directory(build.hash());
    Map<String, String> results = new LinkedHashMap<>();
    List<SupervisedNode> restarts = new ArrayList<>();
    for (SupervisedNode node : nodes) {
      awaitRecord(node, build, live.ring().sequence(), ticker);
      boolean running = node.process().isPresent();
      // A node that runs the build without having it as its choice was on its way back.
      boolean moved = node.runs(directory) && node.choice().chosen().equals(build.hash());
      if (node.choice().isOnTrial() || (running && !moved)) {
        restarts.add(node);
      }
      results.put(node.name(), running ? "unchanged" : "not-running");
    }
    // A node's release is its own word, which must not block an update for good.
    if (!restarts.isEmpty() && !limits.force()) {
      requireRollingUpdate(live, nodes, build);
    }
    standbysFirst(restarts, live);
    // A node that an interrupted update left on trial may be down, so it goes first.
    restarts.sort(Comparator.comparing(node -> !node.choice().isOnTrial()));
    if (!restarts.isEmpty() && !listener.confirm(consequences(live.ring(), restarts))) {
      throw mistake(RingUpdater.NOT_CONFIRMED);
    }
    unpack(store, build);
    List<String> own = nodes.stream().map(SupervisedNode::name).toList();
    store.prepare(build.hash(), own, listener);
    Rollout rollout = new Rollout(live, ticker, own, limits, build.hash(), directory, listener);
    for (SupervisedNode node : restarts) {
      rollout.move(node);
      results.put(node.name(), "restarted");
      listener.progress(node.name() + ": is back");
    }
    for (SupervisedNode node : nodes) {
      if (!node.choice().chosen().equals(build.hash())) {
        if (node.process().isPresent()) {
          throw mistake(node.name() + " started meanwhile, on its former build: run this again");
        }
        new BuildTrial(node.choice()).begin(build.hash());
        new BuildTrial(node.choice()).keep();
        listener.progress(
            node.name() + ": is not running, and gets the new build at its next start");
      }
    }
    Set<String> named = new HashSet<>();
    live.ring().software().builds().forEach(one -> named.add(one.hash()));
    named.add(build.hash());
    store.retain(named);
    return results;
  }

  /**
   * Refuses to start a build beside nodes that are too old for it. Release 0.8.0 runs beside them.
   */
  private static void requireRollingUpdate(
      LiveRing live, List<SupervisedNode> nodes, Software.Build build)
      throws IOException, InterruptedException {
    if (build.version().startsWith(TooOldNodes.OLDEST)) {
      return;
    }
    Set<String> tooOld = new TreeSet<>(live.tooOld());
    for (SupervisedNode node : nodes) {
      if (node.process().filter(SupervisedNode.Instance::isTooOld).isPresent()) {
        tooOld.add(node.name());
      }
    }
    if (!tooOld.isEmpty()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "no node was restarted: %s. To go on, %s. With --force, signing may stop until all nodes are updated"
              .formatted(TooOldNodes.describe(List.copyOf(tooOld)), TooOldNodes.CURE));
    }
  }

  /**
   * Requires that a node has the record that names the build. A running node gets time to receive
   * it, because {@code ring software} waits only for the devices.
   */
  private static void awaitRecord(
      SupervisedNode node, Software.Build build, long sequence, Ticker ticker)
      throws IOException, InterruptedException {
    Deadline deadline = ticker.after(RECORD_WAIT);
    while (node.ownRing().software().build(build.hash()).isEmpty()) {
      boolean running = node.process().isPresent();
      if (!running || !deadline.pause(POLL)) {
        throw mistake(
            "%s lacks record %d, which names the build: %s, or copy the record to it"
                .formatted(
                    node.name(),
                    sequence,
                    running ? "it runs, so see why in 'countersign status'" : "start it"));
      }
    }
  }

  /** Puts the serving coordinator after the others, so that clients see only one takeover. */
  private static void standbysFirst(List<SupervisedNode> restarts, LiveRing live)
      throws InterruptedException {
    if (restarts.stream().filter(node -> node.party().role() == Role.COORDINATOR).count() > 1) {
      Map<String, CoordinatorState> states = live.coordinators();
      restarts.sort(
          Comparator.comparingInt((SupervisedNode node) -> ORDER.indexOf(node.party().role()))
              .thenComparing(node -> states.get(node.name()) == CoordinatorState.SERVING));
    }
  }

  private void unpack(BuildStore store, Software.Build build)
      throws IOException, InterruptedException {
    if (!store.has(build.hash())) {

      store.add(
          build,
          source
              .get()
              .orElseThrow(() ->
                  mistake(
                      "version %s is not on this machine: give its tarball with --from"
                          .formatted(build.version()))));
      listener.progress(
          "unpacked version " + build.version() + " in " + store.directory(build.hash()));
    }
  }

  /** Returns what the restarts cost, and refuses those that no wait could make safe. */
  private List<String> consequences(Ring ring, List<SupervisedNode> restarts) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "restarts, one at a time: "
            + String.join(", ", restarts.stream().map(SupervisedNode::name).toList()));
    for (SupervisedNode node : restarts) {
      for (String key : RingView.neverSpare(ring, node.party())) {
        String line = "key %s needs all its devices, so it cannot sign while %s restarts";
        if (!limits.force()) {
          throw new AdminException(
              Reason.CANNOT_SUCCEED,
              line.formatted(key, node.name()) + ": accept that with --force");
        }
        lines.add(line.formatted(key, node.name()));
      }
      if (node.party().role() == Role.SERVICE) {
        lines.add(node.name() + " comes back SEALED: have its custodians ready to unseal it");
      }
      if (node.party().role() == Role.COORDINATOR && ring.inForce(Role.COORDINATOR).size() == 1) {
        lines.add(node.name() + " is the only coordinator: clients wait while it restarts");
      }
      ring.keysOf(node.name()).stream()
          .filter(key -> !key.deleted())
          .map(Ring.KeySet::name)
          .filter(key -> ring.policy().custody().unlock(key).equals(Custody.Storage.ARMING))
          .forEach(key ->
              lines.add(
                  "%s comes back with key %s LOCKED, and counts as down until you %s"
                      .formatted(node.name(), key, UnlockAdvice.byRecord(ring, key, node.name()))));
    }
    return lines;
  }
}
