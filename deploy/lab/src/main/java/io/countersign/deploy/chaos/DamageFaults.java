package io.countersign.deploy.chaos;

import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The faults of a failing disk that a chaos drill injects into one of several coordinators: a
 * changed byte or a lost file, of any kind that the coordinator must repair by itself.
 */
final class DamageFaults {
  /**
   * The kinds of files, as patterns of their paths. The kind is drawn first, so that all kinds are
   * equally likely.
   */
  private static final List<Pattern> KINDS =
      Stream.of(
              "journal/events\\.journal",
              "journal/ca/.*",
              "journal/archive-.*|journal/ca-archive/.*",
              "journal/raft/.*/log_.*",
              "journal/raft/.*/raft-meta(\\.conf)?",
              "journal/raft/(votes|(member|checkpoint)\\.json)",
              "journal/raft-records/.*|ring\\.jws|records/.*\\.jws")
          .map(Pattern::compile)
          .toList();

  /**
   * The time of two passes of the coordinator's scrubber. Damage to a byte that nothing reads is
   * never noticed.
   */
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(22);

  /**
   * The extra time for each MiB of journal. A busy scrubber takes 1 s to read it and then idles for
   * 1 s, and the Raft log doubles that.
   */
  private static final Duration PER_MEBIBYTE = Duration.ofSeconds(4);

  private static final long POLL_MILLIS = 200;

  private final RingFolder ring;

  private interface Harm {
    /** Harms a file, and says how. */
    String strike(Path file) throws IOException;
  }

  DamageFaults(RingFolder ring) {
    this.ring = ring;
  }

  /** Changes one byte of one file. */
  ActiveFault change(String node, Random random) throws IOException, InterruptedException {
    return harm(node, random, file -> changeByte(file, random));
  }

  /** Deletes one file. */
  ActiveFault lose(String node, Random random) throws IOException, InterruptedException {
    return harm(
        node,
        random,
        file -> {
          Files.delete(file);
          return "is lost";
        });
  }

  /** Changes a byte of a file, but not in the trailing zeros that Ratis preallocates. */
  static String changeByte(Path file, Random random) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    int at = random.nextInt(used);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(
          ByteBuffer.wrap(new byte[] {(byte) (bytes[at] ^ (1 + random.nextInt(255)))}), at);
    }
    return "has a changed byte at offset " + at;
  }

  /**
   * Damages a random file of a coordinator. Half of the time the coordinator is killed first, and
   * otherwise it is only paused meanwhile. The fault lasts until the coordinator has noticed it or
   * a timeout passes, so that no second coordinator is damaged meanwhile.
   */
  private ActiveFault harm(String node, Random random, Harm harm)
      throws IOException, InterruptedException {
    NodeFolder folder = ring.node(node);
    JournalFolder journal = JournalFolder.of(folder);
    NodeProcess process = new NodeProcess(folder);
    boolean killed = random.nextBoolean();
    ProcessFaults.signal(process, "STOP");
    // The coordinator creates this directory again when it notices the damage.
    PrivateFiles.deleteTree(journal.setAside());
    String path = anyFile(folder.path(), random);
    if (killed) {
      process.hold(); // Keeps it from being restarted until the file is damaged.
      process.kill();
    }
    String how = harm.strike(folder.path().resolve(path));
    if (killed) {
      process.release();
    } else {
      ProcessFaults.signal(process, "CONT");
    }
    return new ActiveFault(
        List.of(node),
        path + " " + how + (killed ? ", after kill -9" : ""),
        () -> {
          long mebibytes = journal.path().resolve(FileJournalStore.NAME).toFile().length() >> 20;
          long end =
              System.nanoTime()
                  + NOTICE_TIMEOUT.plus(PER_MEBIBYTE.multipliedBy(mebibytes)).toNanos();
          while (Files.notExists(journal.setAside()) && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
          }
        });
  }

  /**
   * Draws a kind of file that the node has, and then a file of that kind. Returns its relative
   * path.
   */
  private static String anyFile(Path node, Random random) throws IOException {
    List<String> paths;
    try (Stream<Path> files = Files.walk(node)) {
      paths =
          files
              .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
              .map(file -> node.relativize(file).toString())
              .sorted()
              .toList();
    }
    List<List<String>> kinds =
        KINDS.stream()
            .map(kind -> paths.stream().filter(kind.asMatchPredicate()).toList())
            .filter(files -> !files.isEmpty())
            .toList();
    List<String> kind = kinds.get(random.nextInt(kinds.size()));
    return kind.get(random.nextInt(kind.size()));
  }
}
