package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.journal.JournalDamaged;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Three coordinators' groups in one process, with real files and Ratis, and calls in memory. */
final class TestGroup implements AutoCloseable {
  static final TestRing RING = TestRing.withThreeCoordinators(2, 3);
  static final String OPEN = "accepted/1";
  static final String ENDED = "signed/3";
  static final String FAILED = "failed/1";
  private static final int SERIALIZER = EventSerializer.IDENTIFIER;
  static final OfflineActorSystem ACTORS = new OfflineActorSystem();

  final List<Node> nodes = new ArrayList<>();

  FormerDatabase formerDatabase =
      (login, target) -> {
        throw new IOException("there is none");
      };

  /** The interval of the members' checks of their files. */
  Duration scrubInterval = Duration.ofSeconds(1);

  /** A condition that the test waits for. */
  interface Condition {
    boolean holds() throws IOException;
  }

  interface Tampering {
    byte[] with(byte[] request) throws IOException;
  }

  TestGroup(Path root) {
    for (Ring.Party party : RING.ring().inForce(Role.COORDINATOR)) {
      nodes.add(new Node(party.name(), root.resolve(party.name())));
    }
  }

  final class Node implements PeerLink {
    final String name;
    final Path folder;
    final Ring ring = RING.freshRing();
    final Map<Long, String> records = new ConcurrentHashMap<>();
    volatile Duration skew = Duration.ZERO;
    volatile boolean cut;
    volatile long freeBytes = Long.MAX_VALUE;

    /** Changes the snapshots that it offers. */
    volatile Tampering tamper = request -> request;

    /** Runs before each page of a copy that it fetches. */
    volatile Tampering beforePage = request -> request;

    volatile CoordinatorGroup group;
    boolean installed;
    JournalFile journal;
    Replica replica;
    EmbeddedArchiver archiver;

    Node(String name, Path folder) {
      this.name = name;
      this.folder = folder;
    }

    /** Opens the files without the group. */
    void open() throws IOException {
      if (installed) {
        new MemberFolder(folder).prepare();
      }
      installed = true;
      try {
        journal = JournalFile.open(folder, Clock.systemUTC());
      } catch (JournalDamaged e) {
        assertThat(new MemberFolder(folder).setDamagedJournalAside(name, e.damage())).isTrue();
        journal = JournalFile.open(folder, Clock.systemUTC());
      }
      replica = replica(folder, journal);
      archiver = new EmbeddedArchiver(journal);
    }

    void start() throws IOException {
      if (journal == null) {
        open();
      }
      if (Files.notExists(recordFile(0).getParent())) {
        Files.createDirectory(recordFile(0).getParent());
        Files.writeString(recordFile(0), RING.text());
      }
      SpareRecords spares = new SpareRecords(folder, this::recordFile, RING.pin());
      spares.restore();
      RecordTaker.Keeper files =
          new RecordTaker.Keeper() {
            @Override
            public void keep(Ring.Next next) {
              records.put(next.sequence(), next.text());
            }

            @Override
            public Optional<String> text(long sequence) {
              return Optional.ofNullable(records.get(sequence));
            }
          };
      group =
          CoordinatorGroup.start(
              new CoordinatorGroup.Setup(
                  name,
                  1,
                  ring,
                  files,
                  spares,
                  replica,
                  archiver,
                  new OpenRequestCloser(journal, ACTORS.get(), Clock.systemUTC()),
                  formerDatabase,
                  this,
                  () -> Instant.now().plus(skew)),
              path -> freeBytes,
              scrubInterval);
    }

    Path recordFile(long number) {
      return folder.resolveSibling(name + "-records").resolve(number + ".jws");
    }

    /** Returns the first file below a directory of its folder whose name starts so. */
    Path file(String directory, String start) throws IOException {
      try (Stream<Path> files = Files.walk(folder.resolve(directory))) {
        return files
            .filter(file -> file.getFileName().toString().startsWith(start))
            .sorted()
            .findFirst()
            .orElseThrow();
      }
    }

    void stop() throws IOException {
      CoordinatorGroup running = group;
      group = null;
      if (running != null) {
        running.close();
      }
      if (journal != null) {
        journal.close();
        journal = null;
      }
    }

    String id() {
      return group.status().id();
    }

    void write(byte[]... frames) {
      group.journalWriter().append(List.of(frames)).toCompletableFuture().join();
    }

    /** Returns the journal's frames and the CA's values, each as a hash. */
    Set<String> content() throws IOException {
      Set<String> content = new TreeSet<>();
      Object compaction = archiver;
      synchronized (compaction) {
        try (JournalFrames.Reader frames = journal.frames().read()) {
          for (var frame = frames.next(); frame.isPresent(); frame = frames.next()) {
            assertThat(content.add(Octets.of(frame.get()).sha256().hex())).isTrue();
          }
        }
        for (String in : replica.valueFolders()) {
          CaStorage values = replica.values();
          values.forEachName(
              in,
              key ->
                  values
                      .read(in, key)
                      .ifPresent(value -> content.add(in + key + Octets.of(value).sha256().hex())));
        }
      }
      return content;
    }

    @Override
    public byte[] call(String coordinator, PeerCall call, byte[] request, Duration time)
        throws IOException {
      Node callee =
          nodes.stream().filter(one -> one.name.equals(coordinator)).findAny().orElseThrow();
      CoordinatorGroup answering = callee.group;
      if (cut || callee.cut || answering == null) {
        throw new IOException("no connection");
      }
      if (call == PeerCall.COPY) {
        return answering.answer(name, call, beforePage.with(request));
      }
      return answering.answer(
          name, call, call == PeerCall.SNAPSHOT ? tamper.with(request) : request);
    }

    @Override
    public void learn(String coordinator, int apiPort) {}
  }

  static Replica replica(Path folder, JournalFile journal) {
    return new Replica(
        folder,
        journal.frames(),
        ReplicatedCaStorage.filesIn(folder),
        (id, serializer, manifest) ->
            serializer == SERIALIZER && List.of(OPEN, ENDED, FAILED).contains(manifest));
  }

  /** Starts those that do not run, and returns the one that serves once all vote. */
  Node startAll() throws IOException {
    for (Node node : nodes) {
      if (node.group == null) {
        node.start();
      }
    }
    awaitVoters();
    return serving();
  }

  void awaitVoters() throws IOException {
    await(() -> {
      List<String> ids = nodes.stream().map(Node::id).sorted().toList();
      return nodes.stream()
          .map(node -> node.group.status())
          .allMatch(one -> one.stage() == Stage.VOTER && one.voters().ids().equals(ids));
    });
  }

  /** Polls as the nodes' elections do, until one has the lease. */
  Node serving() throws IOException {
    List<Node> holders = new ArrayList<>();
    await(() -> {
      for (Node node : nodes) {
        if (node.group != null && !node.cut) {
          node.group.setWilling(true);
          if (node.group.renewLease() || node.group.takeLease()) {
            holders.add(node);
          }
        }
      }
      return !holders.isEmpty();
    });
    return holders.get(0);
  }

  Node other(Node... than) {
    return nodes.stream().filter(node -> !List.of(than).contains(node)).findFirst().orElseThrow();
  }

  /** Waits until each member that runs has exactly what one has. */
  void awaitEqualTo(Node model) throws IOException {
    for (Node node : nodes) {
      await(() -> node.group == null || node.content().equals(model.content()));
    }
  }

  void await(Condition condition) throws IOException {
    for (int round = 0; round < 2400; round++) {
      if (condition.holds()) {
        return;
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
    throw new AssertionError(
        "it never happened: "
            + nodes.stream()
                .map(node ->
                    node.group == null ? "off" : node.group.status() + " " + node.group.failure())
                .toList());
  }

  static String request(int number) {
    return RequestDirectory.PREFIX + "%064x".formatted(number);
  }

  static byte[] frame(int request, long sequence, String manifest) throws IOException {
    // An empty map in CBOR.
    return frame(request(request), sequence, SERIALIZER, manifest, new byte[] {(byte) 0xa0});
  }

  static byte[] largeFrame(int request, int bytes) throws IOException {
    byte[] event = new byte[bytes];
    new Random(request).nextBytes(event);
    return frame(request(request), 1, SERIALIZER, OPEN, event);
  }

  static byte[] frame(String id, long sequence, int serializer, String manifest, byte[] event)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(1);
    out.writeUTF(id);
    out.writeLong(sequence);
    out.writeInt(1);
    out.writeLong(0);
    out.writeInt(serializer);
    out.writeUTF(manifest);
    out.writeUTF("");
    out.writeUTF("writer");
    out.writeInt(event.length);
    out.write(event);
    out.writeByte('.');
    return bytes.toByteArray();
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.stop();
    }
  }
}
