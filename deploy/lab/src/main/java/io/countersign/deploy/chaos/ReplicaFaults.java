package io.countersign.deploy.chaos;

import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The faults that a chaos drill injects into coordinators that replicate their journal: a full
 * disk, torn writes, a lost or restored journal, and the death of all at once. A single coordinator
 * would survive few of them.
 */
final class ReplicaFaults {
  /** The time after a backup in which the journal gets events that it will lose. */
  private static final long AGE_MILLIS = 3000;

  /** An election begins within this time of the leader's death. */
  private static final int ELECTION_MILLIS = 3000;

  private static final Duration REPAIR_BEGINS = Duration.ofSeconds(30);

  private final RingFolder ring;
  private final Path work;

  /** Creates the faults; {@code work} is a directory for copies of journals. */
  ReplicaFaults(RingFolder ring, Path work) {
    this.ring = ring;
    this.work = work;
  }

  /**
   * Moves each journal onto a file system of its own, in memory, so that it can be filled. A
   * coordinator takes requests only with room for twice its journal, and 256 MiB.
   */
  void mountJournals() throws IOException, InterruptedException {
    for (NodeFolder node : ring.coordinators()) {
      String journal = JournalFolder.of(node).path().toString();
      Path copy = copyJournal(node.name());
      SystemCommand.run("mount", "-t", "tmpfs", "-o", "size=640M,mode=700", "none", journal);
      SystemCommand.run("cp", "-a", copy + "/.", journal);
    }
  }

  /** Fills the file system that {@link #mountJournals} made. */
  ActiveFault full(String node, Random random) throws IOException, InterruptedException {
    return new ActiveFault(
        List.of(node), "the journal's disk is full", DiskFaults.fill(journal(node).path()));
  }

  /**
   * Kills the coordinator, and fills the disks of one other or of all while they elect its
   * successor.
   */
  ActiveFault fullElection(String node, Random random) throws IOException, InterruptedException {
    List<String> all = ring.coordinators().stream().map(NodeFolder::name).toList();
    List<String> others = all.stream().filter(name -> !name.equals(node)).toList();
    List<String> full =
        random.nextBoolean() ? all : List.of(others.get(random.nextInt(others.size())));
    NodeProcess process = stop(node);
    TimeUnit.MILLISECONDS.sleep(random.nextInt(ELECTION_MILLIS));
    List<Undo> fillers = new ArrayList<>();
    for (String name : full) {
      fillers.add(DiskFaults.fill(journal(name).path()));
    }
    process.release();
    return new ActiveFault(
        Stream.concat(Stream.of(node), full.stream()).distinct().toList(),
        "kill -9, and full disks at " + String.join(", ", full),
        () -> {
          for (Undo filler : fillers) {
            filler.run();
          }
        });
  }

  /** Damages the coordinator's journal, and fills its disk while it writes the journal anew. */
  ActiveFault fullRepair(String node, Random random) throws IOException, InterruptedException {
    NodeProcess process = stop(node);
    DamageFaults.changeByte(journal(node).path().resolve(FileJournalStore.NAME), random);
    process.release();
    long end = System.nanoTime() + REPAIR_BEGINS.toNanos();
    while (Files.notExists(journal(node).raft().resolve("copy")) && System.nanoTime() < end) {
      TimeUnit.MILLISECONDS.sleep(2);
    }
    return new ActiveFault(
        List.of(node),
        "a damaged journal, and a full disk while it is repaired",
        DiskFaults.fill(journal(node).path()));
  }

  /** Kills the coordinator, and leaves half a write in its Raft log and in its journal. */
  ActiveFault tear(String node, Random random) throws IOException {
    NodeProcess process = stop(node);
    for (Path segment : journal(node).raftFiles("log_inprogress_")) {
      TornWrites.tearSegment(segment, random);
    }
    TornWrites.tearJournal(journal(node).path().resolve(FileJournalStore.NAME), random);
    return new ActiveFault(List.of(node), "kill -9, with torn last writes", process::release);
  }

  /** Kills the coordinator, and leaves it only the empty journal of a new installation. */
  ActiveFault wipe(String node, Random random) throws IOException, InterruptedException {
    NodeProcess process = stop(node);
    emptyJournal(node);
    PrivateFiles.create(journal(node).path().resolve(FileJournalStore.NAME), new byte[0]);
    return new ActiveFault(List.of(node), "journal and Raft log lost", process::release);
  }

  /** Puts back the journal of some seconds ago. Like a backup, that copy has no Raft log or id. */
  ActiveFault restore(String node, Random random) throws IOException, InterruptedException {
    NodeProcess process = new NodeProcess(ring.node(node));
    ProcessFaults.signal(process, "STOP");
    Path backup;
    try {
      backup = copyJournal(node);
    } finally {
      ProcessFaults.signal(process, "CONT");
    }
    PrivateFiles.deleteTree(new JournalFolder(backup).raft());
    TimeUnit.MILLISECONDS.sleep(AGE_MILLIS);
    stop(node);
    emptyJournal(node);
    SystemCommand.run("cp", "-a", backup + "/.", journal(node).path().toString());
    PrivateFiles.deleteTree(backup);
    return new ActiveFault(List.of(node), "journal restored from a copy", process::release);
  }

  /** Kills all coordinators. It pauses them first, so that none sees another's end. */
  ActiveFault killAll(String node, Random random) throws IOException, InterruptedException {
    List<NodeProcess> all = ring.coordinators().stream().map(NodeProcess::new).toList();
    for (NodeProcess process : all) {
      ProcessFaults.signal(process, "STOP");
    }
    for (NodeProcess process : all) {
      stop(process.name());
    }
    return new ActiveFault(
        all.stream().map(NodeProcess::name).toList(),
        "kill -9 of all coordinators",
        () -> {
          for (NodeProcess process : all) {
            process.release();
          }
        });
  }

  /** Kills a node, and keeps it from being restarted until it is released. */
  private NodeProcess stop(String node) throws IOException {
    NodeProcess process = new NodeProcess(ring.node(node));
    process.hold();
    process.kill();
    return process;
  }

  private JournalFolder journal(String node) {
    return JournalFolder.of(ring.node(node));
  }

  private Path copyJournal(String node) throws IOException, InterruptedException {
    Path copy = PrivateFiles.temporary(work, "journal-");
    SystemCommand.run("cp", "-a", journal(node).path() + "/.", copy.toString());
    return copy;
  }

  /**
   * Deletes the contents of a journal's directory. The directory stays, because it may be a mount
   * point.
   */
  private void emptyJournal(String node) throws IOException, InterruptedException {
    SystemCommand.run("find", journal(node).path().toString(), "-mindepth", "1", "-delete");
  }
}
