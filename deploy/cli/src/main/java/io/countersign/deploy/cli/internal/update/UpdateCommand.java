package io.countersign.deploy.cli.internal.update;

import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.update.BuildSource;
import io.countersign.admin.internal.update.LocalNode;
import io.countersign.admin.internal.update.RingView;
import io.countersign.admin.internal.update.Turns;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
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
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign node update}: moves this machine's nodes to the record's build. */
@Command(
    name = "update",
    description = {
      "Move this machine's nodes to the build that the record names.",
      "Checks the tarball against the record, and restarts one node at a time when the ring can"
          + " spare it. A node that does not come up returns to its former build. After an"
          + " interruption, run the command again.",
      "Exit codes: 0 updated; 1 local error; 2 download failed, or a node did not come up; 5 the"
          + " ring cannot spare a node; 6 not the tarball that the record names."
    },
    mixinStandardHelpOptions = true)
public final class UpdateCommand implements Callable<Integer> {
  /** A device goes first: the ring can spare it, and its return shows that the build arms. */
  private static final List<Role> ORDER =
      List.of(
          Role.DEVICE,
          Role.MESSAGE_SERVER,
          Role.AGENTS,
          Role.COORDINATOR,
          Role.SERVICE,
          Role.SATELLITE,
          Role.HEARTBEAT);

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Option(
      names = "--from",
      paramLabel = "FILE|URL",
      description = "The build's tarball. Not needed once it is unpacked on this machine.")
  private Optional<String> from = Optional.empty();

  @ArgGroup(exclusive = false)
  private @Nullable LinkOptions link;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "10m",
      converter = DurationConverter.Seconds.class,
      description = "Longest wait until the ring can spare a node (default: 10m).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--start-within",
      paramLabel = "DURATION",
      defaultValue = "2m",
      converter = DurationConverter.Seconds.class,
      description = "Time that a node has to come up on the new build (default: 2m).")
  private Duration startWithin = Duration.ZERO;

  @Option(names = "--force", description = "Restart nodes even if a key cannot sign meanwhile.")
  private boolean force;

  @Override
  @SuppressWarnings("try") // The lock is only held.
  public Integer call() throws IOException, InterruptedException {
    RingFolder folder = requireUsable(options.existing());
    BuildStore store = new BuildStore(PrivateFiles.folder(BuildChoice.store(folder.path())));
    try (ProcessLock lock =
            ProcessLock.tryAcquire(store.path().resolve("lock"))
                .orElseThrow(() -> local("another 'node update' is running here: wait for it"));
        Session session = Session.current(folder, Console::say)) {
      Software.Build build =
          session
              .ring()
              .software()
              .current()
              .orElseThrow(
                  () -> local("the record names no build: run 'countersign admin software' first"));
      Map<String, String> results = update(session, nodes(folder, session.ring()), store, build);
      if (options.json()) {
        Console.json(
            Map.of("software", build.hash(), "version", build.version(), "nodes", results));
      } else {
        Console.print(
            "the %d nodes on this machine have version %s, build %s"
                .formatted(results.size(), build.version(), build.hash()));
      }
    }
    return ExitCode.DONE.code();
  }

  private RingFolder requireUsable(RingFolder folder) throws IOException {
    if (folder.nodeNames().isEmpty()) {
      throw local("this machine has no node of ring " + options.ring());
    }
    // Files of another user would be unreadable to the nodes.
    String owner = Files.getOwner(folder.nodes()).getName();
    if (!owner.equals(System.getProperty("user.name"))
        && !Files.getOwner(Path.of("/proc/self")).getName().equals(owner)) {
      throw local("the nodes belong to %s: run this with 'sudo -u %1$s'".formatted(owner));
    }
    if (!folder.hasRequester()) {
      throw local(
          "only a requester can ask whether the ring can spare a node, and %s is missing: add one"
                  .formatted(folder.clientConfig())
              + " for this machine with 'countersign node new' and 'countersign admin add-requester', without --key");
    }
    return folder;
  }

  private static List<LocalNode> nodes(RingFolder folder, Ring ring) {
    return folder.nodeNames().stream()
        .filter(name -> !ring.revokes(name))
        .flatMap(name -> ring.party(name).stream())
        .sorted(Comparator.comparing(party -> ORDER.indexOf(party.role())))
        .map(party -> new LocalNode(party, folder.node(party.name())))
        .toList();
  }

  /** Returns each node's result: {@code restarted}, {@code unchanged} or {@code not-running}. */
  private Map<String, String> update(
      Session session, List<LocalNode> nodes, BuildStore store, Software.Build build)
      throws IOException, InterruptedException {
    Path directory = store.directory(build.hash());
    Map<String, String> results = new LinkedHashMap<>();
    List<LocalNode> restarts = new ArrayList<>();
    for (LocalNode node : nodes) {
      if (node.choice().ring().software().build(build.hash()).isEmpty()) {
        throw local(
            "%s lacks record %d, which names the build: start it, or copy the record to it"
                .formatted(node.name(), session.ring().sequence()));
      }
      boolean running = node.process().isPresent();
      if (node.choice().isOnTrial() || (running && !node.runs(directory))) {
        restarts.add(node);
      }
      results.put(node.name(), running ? "unchanged" : "not-running");
    }
    // A node that an interrupted update left on trial may be down, so it goes first.
    restarts.sort(Comparator.comparing(node -> !node.choice().isOnTrial()));
    if (!restarts.isEmpty()) {
      confirmation.require(consequences(session.ring(), restarts), options.isNonInteractive());
    }
    unpack(store, build);
    Rollout rollout =
        new Rollout(
            session,
            turns(session.ring(), nodes),
            new Rollout.Limits(wait, startWithin, force),
            build.hash(),
            directory);
    for (LocalNode node : restarts) {
      rollout.move(node);
      results.put(node.name(), "restarted");
      Console.say(node.name() + ": is back");
    }
    for (LocalNode node : nodes) {
      if (!node.choice().chosen().equals(build.hash())) {
        node.choice().begin(build.hash());
        node.choice().keep();
        Console.say(node.name() + ": is not running, and gets the new build at its next start");
      }
    }
    Set<String> named = new HashSet<>();
    session.ring().software().builds().forEach(one -> named.add(one.hash()));
    named.add(build.hash());
    store.retain(named);
    return results;
  }

  private void unpack(BuildStore store, Software.Build build)
      throws IOException, InterruptedException {
    if (!store.has(build.hash())) {
      String missing = "version %s is not on this machine: give its tarball with --from";
      String place = from.orElseThrow(() -> local(missing.formatted(build.version())));
      store.add(build, link == null ? BuildSource.of(place) : link.source(place));
      Console.say("unpacked version " + build.version() + " in " + store.directory(build.hash()));
    }
    store.prepare(build.hash());
  }

  private static Turns turns(Ring ring, List<LocalNode> nodes) {
    return new Turns(
        ORDER.stream().flatMap(role -> ring.inForce(role).stream()).map(Ring.Party::name).toList(),
        nodes.stream().map(LocalNode::name).toList());
  }

  /** Returns what the restarts cost, and refuses those that no wait could make safe. */
  private List<String> consequences(Ring ring, List<LocalNode> restarts) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "restarts, one at a time: "
            + String.join(", ", restarts.stream().map(LocalNode::name).toList()));
    for (LocalNode node : restarts) {
      for (String key : RingView.neverSpare(ring, node.party())) {
        String line = "key %s needs all its devices, so it cannot sign while %s restarts";
        if (!force) {
          throw new CommandFailure(
              ExitCode.CANNOT_SUCCEED,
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
          .forEach(
              key ->
                  lines.add(
                      "%s comes back with key %s LOCKED, and counts as down until 'countersign unlock'"
                          .formatted(node.name(), key)));
    }
    return lines;
  }

  private static CommandFailure local(String message) {
    return new CommandFailure(ExitCode.LOCAL, message);
  }
}
