package io.countersign.deploy.chaos;

import io.countersign.deploy.ceremony.RingMaking;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.drill.FakeTime;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sets up a drill: a fresh ring, virtual hosts and disks for its nodes, and the faults that these
 * make possible.
 */
final class DrillEnvironment implements Closeable {
  private static final Pattern LISTEN = Pattern.compile("(?m)^listen \\{ host = \"([^\"]*)\"");

  private final Settings settings;
  private final Path work;
  private final Hosts hosts = new Hosts();
  private final Optional<FakeTime> fakeTime = FakeTime.find();
  private boolean hasImages;

  /** Creates the environment in the empty directory {@code work}. */
  DrillEnvironment(Settings settings, Path work) {
    this.settings = settings;
    this.work = work;
  }

  private boolean isOwn() {
    return settings.shared().isEmpty();
  }

  /** Returns the directory of the people's cards. */
  Path cards() {
    return work.resolve("people");
  }

  /** Creates the ring, or copies an unused one cached by an earlier drill. */
  RingFolder ring(Consumer<String> progress, Clock clock) throws IOException, InterruptedException {
    if (isOwn()) {
      SystemCommand.run("ip", "link", "set", "lo", "up");
    }
    String shape = settings.plan().threshold().t() + "-of-" + settings.plan().threshold().n();
    if (settings.plan().coordinators() > 1) {
      shape += "-with-" + settings.plan().coordinators();
    }
    Path spare = work.resolveSibling("spare-" + shape + (isOwn() ? "-apart" : "-together"));
    RingFolder ring = RingFolder.of(work, settings.plan().ring());
    if (RingFolder.of(spare, settings.plan().ring()).exists()) {
      SystemCommand.run("cp", "-a", spare + "/.", work.toString());
      for (String node : ring.nodeNames()) {
        Matcher listen = LISTEN.matcher(Files.readString(ring.node(node).config()));
        if (listen.find()) {
          hosts.add(node, listen.group(1));
        }
      }
    } else {
      RingMaking making = new RingMaking(work, progress, clock);
      (isOwn() ? making.at(hosts::address) : making)
          .make(settings.plan(), LocalPlan.Main.fresh(settings.plan()));
      SystemCommand.run("cp", "-a", work.toString(), spare + ".new");
      PrivateFiles.move(Path.of(spare + ".new"), spare);
    }
    return ring;
  }

  /**
   * Registers the available faults and returns the hook that starts each node on its host with its
   * clock.
   *
   * @param forks the directory for logs that a node wrote while running from an outdated disk
   */
  JavaCommand.Surroundings prepare(RingFolder ring, FaultCatalog faults, Path forks)
      throws IOException, InterruptedException {
    ProcessFaults processes = new ProcessFaults(ring, PrivateFiles.folder(work.resolve("clocks")));
    faults.add(Optional.empty(), Map.of("kill", processes::kill, "pause", processes::pause));
    faults.add(
        fakeTime.isPresent()
            ? Optional.empty()
            : Optional.of("libfaketime is missing (Debian: apt-get install libfaketime)"),
        Map.of("clock", processes::jump));
    NetworkFaults links = links(faults);
    disks(ring, faults, forks);
    replicas(ring, faults, links);
    return (node, process) -> {
      if (isOwn()) {
        process.command().addAll(0, hosts.enter(node.name()));
      }
      if (faults.has("clock") && fakeTime.isPresent()) {
        process.environment().putAll(processes.clock(fakeTime.get(), node.name()));
      }
    };
  }

  private NetworkFaults links(FaultCatalog faults) throws IOException, InterruptedException {
    if (isOwn()) {
      hosts.open();
    }
    NetworkFaults links = new NetworkFaults(hosts, PrivateFiles.folder(work.resolve("wires")));
    faults.add(
        settings.shared(),
        Map.of("deaf", links::deaf, "cut", links::cut, "split", links::split, "loss", links::loss));
    faults.add(
        settings.shared().or(() -> SystemCommand.missing(NetworkFaults.SLOW_NEEDS)),
        Map.of("delay", links::slow));
    return links;
  }

  private void replicas(RingFolder ring, FaultCatalog faults, NetworkFaults links)
      throws IOException, InterruptedException {
    ReplicaFaults replicas = new ReplicaFaults(ring, work);
    DamageFaults damage = new DamageFaults(ring);
    List<ClientConfig.Coordinator> apis =
        NodeConfigReader.readClient(ring.clientConfig()).coordinators();
    Optional<String> alone =
        apis.size() > 1 ? Optional.empty() : Optional.of("the ring has one coordinator");
    faults.add(
        alone,
        Map.of(
            "torn-write",
            replicas::tear,
            "wipe",
            replicas::wipe,
            "old-journal",
            replicas::restore,
            "kill-all",
            replicas::killAll,
            "changed-byte",
            damage::change,
            "lost-file",
            damage::lose));
    Optional<String> notApart = alone.or(settings::shared);
    faults.add(notApart, Map.of("one-way", (node, random) -> links.oneWay(node, apis, random)));
    faults.add(
        hasImages ? notApart.or(() -> Optional.of("disk-full fills the whole disk")) : notApart,
        Map.of(
            "journal-full",
            replicas::full,
            "full-election",
            replicas::fullElection,
            "full-repair",
            replicas::fullRepair));
    if (Stream.of("journal-full", "full-election", "full-repair").anyMatch(faults::has)) {
      replicas.mountJournals();
    }
  }

  private void disks(RingFolder ring, FaultCatalog faults, Path forks)
      throws IOException, InterruptedException {
    DiskFaults disks = new DiskFaults(ring, PrivateFiles.folder(work.resolve("disks")), forks);
    Map<String, FaultInjector> kinds =
        Map.of("disk-full", disks::full, "power-cut", disks::cut, "old-disk", disks::old);
    Optional<String> whyNot = settings.shared().or(() -> SystemCommand.missing(DiskFaults.NEEDS));
    if (whyNot.isEmpty() && settings.kinds().stream().anyMatch(kinds::containsKey)) {
      disks.place();
      hasImages = true;
    }
    faults.add(whyNot, kinds);
    faults.add(
        SystemCommand.missing(SyncFaults.NEEDS),
        Map.of("io-error", (node, random) -> SyncFaults.fail(ring.node(node))));
  }

  /** Registers the faults that an operator brings about. Call it after {@link #prepare}. */
  void addChanges(
      FaultCatalog faults, MemberChanges members, ShareChanges shares, Restores restores) {
    faults.add(
        Optional.empty(),
        Map.of(
            "refresh", (node, random) -> shares.refresh(random),
            "revoke", (node, random) -> members.revoke(random),
            "replace-card", (node, random) -> members.replaceCard(random)));
    Threshold shape = settings.plan().threshold();
    Optional<String> noSpare =
        shape.t() < shape.n() ? Optional.empty() : Optional.of("the ring has no spare device");
    faults.add(noSpare, Map.of("reshare", (node, random) -> shares.reshare(random)));
    faults.add(
        hasImages
            ? Optional.of("the nodes' directories are mounted disks; use --loopback")
            : noSpare,
        Map.of(
            "restore", (node, random) -> restores.current(random),
            "stale-restore", (node, random) -> restores.stale(random)));
  }

  @Override
  public void close() {
    hosts.close();
  }
}
