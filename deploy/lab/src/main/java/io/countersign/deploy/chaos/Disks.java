package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.Harm.Done;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A disk for each node: an ext4 file system in an image file, mounted in this process' own mount
 * namespace. What a node wrote and did not sync is not in the image, so that a copy of the image is
 * what a power cut leaves.
 */
final class Disks {
  static final List<String> NEEDS = List.of("mkfs.ext4 e2fsprogs", "mount mount", "cp coreutils");
  static final List<String> ERROR_NEEDS = List.of("strace strace");

  private static final String SIZE = "96M";
  private static final int COPIES = 20;
  private static final long OLD_MILLIS = 6_000;

  private final RingFolder ring;
  private final Path images;
  private final Path forks;

  /**
   * @param images an empty folder
   * @param forks where logs are kept that nodes wrote with an old disk
   */
  Disks(RingFolder ring, Path images, Path forks) {
    this.ring = ring;
    this.images = images;
    this.forks = forks;
  }

  /**
   * Puts every node's folder on a disk of its own, but for what its supervisor keeps there. Where
   * that is not mounted the node is held down, or its supervisor would start it without its disk.
   *
   * @throws IOException if this machine gives no such disks
   */
  void place() throws IOException, InterruptedException {
    // In memory: to sync costs little, and nothing of it stays.
    Tool.run("mount", "-t", "tmpfs", "-o", "mode=700", "none", images.toString());
    Path first = PrivateFiles.folder(images.resolve("first"));
    for (String name : ring.nodeNames()) {
      NodeFolder node = ring.node(name);
      String image = image(name).toString();
      new NodeProcess(node).hold();
      Tool.run("truncate", "-s", SIZE, image);
      Tool.run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=1", image);
      Tool.run("mount", "-o", "loop", image, first.toString());
      Tool.run("cp", "-a", node.path() + "/.", first.toString());
      Files.delete(first.resolve("lost+found"));
      Tool.run("umount", first.toString());
      PrivateFiles.folder(outside(node));
      mount(node);
    }
  }

  private Path image(String node) {
    return images.resolve(node + ".img");
  }

  /** On the disk of this machine, and there afterwards. */
  private Path outside(NodeFolder node) {
    return images.resolveSibling("run").resolve(node.name());
  }

  private void mount(NodeFolder node) throws IOException, InterruptedException {
    Tool.run("mount", "-o", "loop,noatime", image(node.name()).toString(), node.path().toString());
    Tool.run("mount", "--bind", outside(node).toString(), node.run().toString());
  }

  private void unmount(NodeFolder node) throws IOException, InterruptedException {
    Tool.run("umount", "-l", node.run().toString());
    Tool.run("umount", "-l", node.path().toString());
  }

  /** No room is left. */
  Done full(String name, Random random) throws IOException, InterruptedException {
    Path filler = ring.node(name).path().resolve("filler");
    String folder = filler.resolveSibling("").toString();
    String free = Tool.run("df", "--output=avail", "-k", folder).replaceAll("\\D", "");
    Tool.run("fallocate", "-l", (Long.parseLong(free) - 64) + "K", filler.toString());
    // What is left goes in small pieces, until the disk says no.
    Tool.run("sh", "-c", "cat /dev/zero >>\"$1\" || true", "fill", filler + ".rest");
    return new Done(
        List.of(name),
        "no room on its disk",
        () -> {
          Files.delete(filler);
          Files.delete(Path.of(filler + ".rest"));
        });
  }

  /** To sync fails. */
  Done failing(String name, Random random) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = new NodeProcess(ring.node(name)).alive();
    if (process.isEmpty()) {
      return new Done(List.of(name), "was down already", Undo.NOTHING);
    }
    Process tracer =
        Tool.start(
            "strace",
            "-f",
            "-qq",
            "-o",
            "/dev/null",
            "-p",
            Long.toString(process.get().pid()),
            "-e",
            "trace=fdatasync,fsync",
            "-e",
            "inject=fdatasync,fsync:error=EIO");
    return new Done(
        List.of(name),
        "its disk gives input/output errors",
        () -> {
          tracer.destroy();
          tracer.waitFor();
        });
  }

  /** Power fails: what was not synced is gone. */
  Done cut(String name, Random random) throws IOException, InterruptedException {
    NodeFolder node = ring.node(name);
    NodeProcess process = new NodeProcess(node);
    process.hold();
    Path left = copy(node);
    process.kill();
    unmount(node);
    PrivateFiles.move(left, image(name));
    return new Done(
        List.of(name),
        "power cut, what it had not synced is lost",
        () -> {
          mount(node);
          process.release();
        });
  }

  /** It returns with the disk of some seconds ago, and later with that of before its return. */
  Done old(String name, Random random) throws IOException, InterruptedException {
    NodeFolder node = ring.node(name);
    NodeProcess process = new NodeProcess(node);
    Path old = copy(node);
    Processes.signal(process, "CONT");
    TimeUnit.MILLISECONDS.sleep(OLD_MILLIS);
    process.hold();
    Path newest = copy(node);
    process.kill();
    unmount(node);
    PrivateFiles.move(old, image(name));
    mount(node);
    process.release();
    return new Done(
        List.of(name),
        "returned with the disk of " + OLD_MILLIS / 1000 + " s before",
        () -> {
          process.hold();
          process.kill();
          Tool.run("cp", "-r", node.path().resolve("log").toString(), fork(name).toString());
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
   * What is on the disk of a node that is stopped here. The kernel may be writing still: a copy
   * counts that is the same afterwards.
   */
  private Path copy(NodeFolder node) throws IOException, InterruptedException {
    Processes.signal(new NodeProcess(node), "STOP");
    String image = image(node.name()).toString();
    Path copy = Files.createTempFile(images, node.name(), ".copy");
    for (int i = 0; i < COPIES; i++) {
      Tool.run("cp", "--sparse=always", image, copy.toString());
      if (Files.mismatch(Path.of(image), copy) < 0) {
        return copy;
      }
    }
    throw new IOException("the disk of " + node.name() + " does not come to rest");
  }
}
