package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Disk faults. Each node gets an ext4 file system in an image file, mounted in this process's
 * private mount namespace. Unsynced writes are not in the image, so a copy of the image is what a
 * power cut would leave.
 */
final class DiskFaults {
  static final List<String> NEEDS = List.of("mkfs.ext4 e2fsprogs", "mount mount", "cp coreutils");

  private static final String SIZE = "96M";

  /**
   * One of several coordinators takes requests only with room for twice its journal, and 256 MiB.
   */
  private static final String REPLICA_SIZE = "640M";

  private static final int COPIES = 20;
  private static final long OLD_MILLIS = 6_000;

  private final RingFolder ring;
  private final Path images;
  private final Path forks;

  /**
   * Creates the faults; {@link #place} creates the disks.
   *
   * @param images an empty directory for the image files
   * @param forks the directory that keeps logs written while a node ran from an outdated disk
   */
  DiskFaults(RingFolder ring, Path images, Path forks) {
    this.ring = ring;
    this.images = images;
    this.forks = forks;
  }

  /**
   * Moves each node's directory, except the supervisor's files, onto its own disk. Each node is
   * also marked as held in the underlying directory, so that the supervisor does not start it while
   * its disk is unmounted.
   *
   * @throws IOException if this machine cannot create or mount the images
   */
  void place() throws IOException, InterruptedException {
    // The images live in memory, so fsync is cheap and nothing is left behind.
    SystemCommand.run("mount", "-t", "tmpfs", "-o", "mode=700", "none", images.toString());
    Path first = PrivateFiles.folder(images.resolve("first"));
    for (String name : ring.nodeNames()) {
      NodeFolder node = ring.node(name);
      String image = image(name).toString();
      new NodeProcess(node).hold();
      SystemCommand.run(
          "truncate",
          "-s",
          ring.coordinators().contains(node) && ring.coordinators().size() > 1
              ? REPLICA_SIZE
              : SIZE,
          image);
      SystemCommand.run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=1", image);
      SystemCommand.run("mount", "-o", "loop", image, first.toString());
      SystemCommand.run("cp", "-a", node.path() + "/.", first.toString());
      Files.delete(first.resolve("lost+found"));
      SystemCommand.run("umount", first.toString());
      PrivateFiles.folder(outside(node));
      mount(node);
    }
  }

  private Path image(String node) {
    return images.resolve(node + ".img");
  }

  /** Returns the node's run directory on the real disk, which outlives the image. */
  private Path outside(NodeFolder node) {
    return images.resolveSibling("run").resolve(node.name());
  }

  private void mount(NodeFolder node) throws IOException, InterruptedException {
    SystemCommand.run(
        "mount", "-o", "loop,noatime", image(node.name()).toString(), node.path().toString());
    SystemCommand.run("mount", "--bind", outside(node).toString(), node.run().toString());
  }

  private void unmount(NodeFolder node) throws IOException, InterruptedException {
    SystemCommand.run("umount", "-l", node.run().toString());
    SystemCommand.run("umount", "-l", node.path().toString());
  }

  /** Fills the node's disk. */
  ActiveFault full(String name, Random random) throws IOException, InterruptedException {
    return new ActiveFault(List.of(name), "disk full", fill(ring.node(name).path()));
  }

  /** Fills the file system of a directory. */
  static Undo fill(Path directory) throws IOException, InterruptedException {
    Path filler = directory.resolve("filler");
    String folder = filler.resolveSibling("").toString();
    String free = SystemCommand.run("df", "--output=avail", "-k", folder).replaceAll("\\D", "");
    // Leave 16 MiB free: fallocate fails if the node has used more than that since df ran.
    long kibibytes = Math.max(1, Long.parseLong(free) - 16 * 1024);
    SystemCommand.run("fallocate", "-l", kibibytes + "K", filler.toString());
    // Fill the remainder with small writes until the disk is full.
    SystemCommand.run("sh", "-c", "cat /dev/zero >>\"$1\" || true", "fill", filler + ".rest");
    return () -> {
      Files.delete(filler);
      Files.delete(Path.of(filler + ".rest"));
    };
  }

  /** Simulates a power cut: kills the node and discards its unsynced writes. */
  ActiveFault cut(String name, Random random) throws IOException, InterruptedException {
    NodeFolder node = ring.node(name);
    NodeProcess process = new NodeProcess(node);
    process.hold();
    Path left = copy(node);
    process.kill();
    unmount(node);
    PrivateFiles.move(left, image(name));
    return new ActiveFault(
        List.of(name),
        "power cut, unsynced writes are lost",
        () -> {
          mount(node);
          process.release();
        });
  }

  /**
   * Restarts the node from a disk image that is some seconds old. Undoing the fault restores the
   * newest image.
   */
  ActiveFault old(String name, Random random) throws IOException, InterruptedException {
    NodeFolder node = ring.node(name);
    NodeProcess process = new NodeProcess(node);
    Path old = copy(node);
    ProcessFaults.signal(process, "CONT");
    TimeUnit.MILLISECONDS.sleep(OLD_MILLIS);
    process.hold();
    Path newest = copy(node);
    process.kill();
    unmount(node);
    PrivateFiles.move(old, image(name));
    mount(node);
    process.release();
    return new ActiveFault(
        List.of(name),
        "restarted from a disk image " + OLD_MILLIS / 1000 + " s old",
        () -> {
          process.hold();
          process.kill();
          SystemCommand.run(
              "cp", "-r", node.path().resolve("log").toString(), fork(name).toString());
          unmount(node);
          PrivateFiles.move(newest, image(name));
          mount(node);
          process.release();
        });
  }

  private Path fork(String name) {
    int number = 1;
    while (Files.exists(forks.resolve(name + "~" + number))) {
      number++;
    }
    return forks.resolve(name + "~" + number);
  }

  /**
   * Pauses the node and copies its disk image. The kernel may still be writing, so copying is
   * repeated until the copy matches the image.
   */
  private Path copy(NodeFolder node) throws IOException, InterruptedException {
    ProcessFaults.signal(new NodeProcess(node), "STOP");
    String image = image(node.name()).toString();
    Path copy = Files.createTempFile(images, node.name(), ".copy");
    for (int i = 0; i < COPIES; i++) {
      SystemCommand.run("cp", "--sparse=always", image, copy.toString());
      if (Files.mismatch(Path.of(image), copy) < 0) {
        return copy;
      }
    }
    throw new IOException("cannot copy the disk of " + node.name() + ": it keeps changing");
  }
}
