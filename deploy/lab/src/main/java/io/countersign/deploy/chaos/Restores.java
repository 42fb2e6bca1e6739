package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A device loses its disk, and comes back from a backup. Not thread-safe. */
final class Restores {
  /** The time after a backup in which the device logs entries that it will lose. */
  private static final long AGE_MILLIS = 3000;

  private static final Duration BACK = Duration.ofSeconds(10);

  private final ChaosRing ring;
  private final Operator operator;
  private final ShareChanges shares;
  private final Approvers people;
  private final FaultBudget budget;
  private final Path work;
  private final Path report;
  private int losses;

  /**
   * Creates the faults.
   *
   * @param work a directory for the backups, on the ring's file system
   * @param report the drill's output, which keeps the log of each lost disk for the judge
   */
  Restores(
      ChaosRing ring,
      Operator operator,
      ShareChanges shares,
      Approvers people,
      FaultBudget budget,
      Path work,
      Path report) {
    this.ring = ring;
    this.operator = operator;
    this.shares = shares;
    this.people = people;
    this.budget = budget;
    this.work = work;
    this.report = report;
  }

  /** Destroys a disk. Undoing the fault restores a backup that is some seconds older. */
  ActiveFault current(Random random) throws IOException, InterruptedException {
    String device = anyDevice(random);
    List<String> restore = backUp(device);
    TimeUnit.MILLISECONDS.sleep(AGE_MILLIS);
    lose(device);
    return new ActiveFault(
        List.of(device), "disk lost, and restored from a backup", () -> restore(device, restore));
  }

  /**
   * Like {@link #current}, but a document key is refreshed after the backup. The backup must be
   * refused without {@code --partial}, and with it the device must catch up.
   */
  ActiveFault stale(Random random) throws IOException, InterruptedException {
    String device = anyDevice(random);
    List<String> restore = backUp(device);
    shares.refresh(ring.anyDocumentKey(random));
    lose(device);
    return new ActiveFault(
        List.of(device),
        "disk lost, and restored from a backup older than a refresh",
        () -> {
          operator.requireRefusal(restore);
          restore(device, Stream.concat(restore.stream(), Stream.of("--partial")).toList());
        });
  }

  private String anyDevice(Random random) {
    List<Ring.Party> devices = ring.ring().parties(Role.DEVICE);
    return devices.get(random.nextInt(devices.size())).name();
  }

  /** Backs up a device to the cards of two people, and returns the command that restores it. */
  private List<String> backUp(String device) throws IOException, InterruptedException {
    Path folder = PrivateFiles.temporary(work, "backup-");
    List<Approver> custodians = people.enrolled().subList(0, 2);
    operator.run(
        "backup",
        device,
        "--custodians=" + custodians.get(0).name() + "," + custodians.get(1).name(),
        "--output=" + folder);
    List<String> restore = new ArrayList<>(List.of("backup", "restore", "--yes"));
    try (Stream<Path> files = Files.list(folder)) {
      restore.add(files.max(Path::compareTo).orElseThrow().toString());
    }
    custodians.forEach(custodian -> restore.addAll(custodian.cardOptions()));
    return restore;
  }

  private void lose(String device) throws IOException, InterruptedException {
    budget.await(device);
    NodeFolder node = ring.folder().node(device);
    NodeProcess process = new NodeProcess(node);
    process.hold();
    process.kill();
    NodeFolder lost = new NodeFolder(work.resolve(device + "~lost-" + ++losses));
    PrivateFiles.move(node.path(), lost.path());
    ChaosDrill.keepOutput(lost, report);
    ChaosDrill.keepLog(lost, report);
    PrivateFiles.deleteTree(lost.path());
  }

  private void restore(String device, List<String> command)
      throws IOException, InterruptedException {
    // The command does not see the drill's supervisor, so it leaves the record to the next one.
    operator.run(Operator.PENDING, command);
    operator.run("backup", "restore", "confirm");
    long end = System.nanoTime() + Operator.TIMEOUT.toNanos();
    do {
      shares.complete();
    } while (!ring.await(List.of(device), BACK, () -> false) && System.nanoTime() < end);
    budget.free(device);
  }
}
