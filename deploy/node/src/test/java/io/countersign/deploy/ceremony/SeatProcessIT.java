package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a whole ceremony over real connections and files, with threads in place of processes. */
@SuppressWarnings("AddressSelection") // A literal address has no alternatives.
class SeatProcessIT {
  private static final String RING =
      """
      version = 1, ring = small, lead = amber
      devices = [
        { name = amber, address = "h:1", beats = "h:11" }
        { name = basalt, address = "h:2", beats = "h:12" } ]
      message-servers = [ { name = amber-server, address = "h:6" } ]
      agents = [ { name = office, address = "h:3", cards { amber = [ ada, alan ], basalt = [ ben, boris ] } } ]
      coordinators = [ { name = hub, address = "h:4", api = "h:5" } ]
      requesters = [ operator ]
      heartbeat {
        sources = [ { name = pulse, address = "h:7" } ]
        satellites = [ { name = moon, address = "h:8" } ], operators = [ ada ]
      }
      keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
      """;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Octets SOFTWARE = Octets.ofHex("07".repeat(32));
  private static final Person AGREES =
      roster -> CompletableFuture.completedFuture(Optional.empty());

  private static final Dealing NOBODY_DEALS =
      (lead, task) -> {
        throw new IllegalStateException("nobody deals here");
      };

  @TempDir private Path home = Path.of("");
  private final Clock clock = Clock.systemUTC();
  private Optional<Plan> read = Optional.empty();

  @BeforeEach
  void plan() throws IOException {
    Path file = Files.writeString(home.resolve("ring.conf"), RING);
    read = Optional.of(RingFileReader.read(file, "ab".repeat(16), clock.instant()));
  }

  @Test
  @Tag("slow")
  void whoDiesGoesOnWithTheKeysThatHeHadAndEveryNodeCanStart() throws Exception {
    Plan plan = read.orElseThrow();
    CeremonyFolder folder = CeremonyFolder.of(home, "small");
    try (TableRun table = table(plan, folder)) {
      CountDownLatch shown = new CountDownLatch(1);
      SeatProcess dies =
          seats(
              plan,
              folder,
              roster -> {
                shown.countDown();
                return new CompletableFuture<>();
              });
      CompletableFuture<Void> life = CompletableFuture.runAsync(() -> runs(dies, plan, table));
      assertThat(shown.await(120, TimeUnit.SECONDS)).isTrue();
      byte[] identity = Files.readAllBytes(folder.making("amber").resolve("keys/identity.pem"));
      dies.close();
      assertThat(life.handle((done, death) -> death != null).join()).isTrue();

      try (SeatProcess seats = seats(plan, folder, AGREES)) {
        assertThat(runs(seats, plan, table)).isEmpty();
      }
      assertThat(table.await(new CompletableFuture<>())).isEmpty();
      assertThat(TranscriptFile.read(folder.transcript(), true).check().waitingFor()).isEmpty();
      for (Plan.Seat seat : plan.seats()) {
        Path place = folder.place(plan, seat);
        if (seat.kind() != Role.REQUESTER) {
          NodeKeys.open(NodeConfigReader.read(place.resolve("node.conf")), clock).close();
        }
      }
      assertThat(folder.ring().node("amber").keys().resolve("identity.pem"))
          .hasBinaryContent(identity);
      assertThat(folder.secrets("amber")).doesNotExist();
    }
    assertThat(withoutTable(plan, folder)).as("who is installed needs no table any more").isEmpty();
  }

  private Optional<Fault> withoutTable(Plan plan, CeremonyFolder folder) throws Exception {
    try (SeatProcess seats =
        new SeatProcess(
            Board.of(plan),
            folder,
            AGREES,
            NOBODY_DEALS,
            line -> {},
            clock,
            Duration.ofMillis(1),
            SOFTWARE,
            ScryptCost.DEFAULT)) {
      return seats.run(plan.seats(), new Endpoint("127.0.0.1", 1));
    }
  }

  /** Interrupts both sides repeatedly, a little later each time. */
  @Test
  @Tag("slow")
  void aCeremonyThatIsCutAnywhereGoesOn() throws Exception {
    Plan plan = read.orElseThrow();
    CeremonyFolder folder = CeremonyFolder.of(home, "small");
    int lines = 2;
    while (cutAt(plan, folder, lines)) {
      lines += 3;
    }
    assertThat(lines).isGreaterThan(20);
    assertThat(TranscriptFile.read(folder.transcript(), true).check().waitingFor()).isEmpty();
    plan.seats().forEach(seat -> assertThat(folder.place(plan, seat)).exists());
    try (TableRun again = table(plan, folder)) {
      assertThat(again.await(new CompletableFuture<>())).as("it stays finished").isEmpty();
    }
  }

  /** Returns true if the ceremony was interrupted before it ended. */
  private boolean cutAt(Plan plan, CeremonyFolder folder, int lines) throws Exception {
    CompletableFuture<Optional<Fault>> run;
    try (TableRun table = table(plan, folder)) {
      try (SeatProcess seats = seats(plan, folder, AGREES)) {
        run = CompletableFuture.supplyAsync(() -> runs(seats, plan, table));
        while (!run.isDone()
            && TranscriptFile.read(folder.transcript(), false).lines().size() < lines) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
      }
      return run.handle((fault, cut) -> cut != null).join();
    }
  }

  @Test
  void aNoOfOnePersonLeavesNoPrivateKeyAnywhere() throws Exception {
    Plan plan = read.orElseThrow();
    CeremonyFolder folder = CeremonyFolder.of(home, "small");
    try (TableRun table = table(plan, folder)) {
      Person refuses = roster -> CompletableFuture.completedFuture(Optional.of("who is basalt?"));
      try (SeatProcess seats = seats(plan, folder, refuses)) {
        Optional<Fault> fault = runs(seats, plan, table);
        assertThat(fault.orElseThrow().check()).isEqualTo("ceremony:declined");
        assertThat(fault.orElseThrow().detail()).contains("who is basalt?");
      }
      assertThat(table.await(new CompletableFuture<>())).isPresent();
      try (Stream<Path> left = Files.walk(home)) {
        assertThat(left.map(file -> String.valueOf(file.getFileName())))
            .noneMatch(name -> name.matches(".*\\.(pem|p12|pin|passphrase|share)|secrets"));
      }
      try (SeatProcess again = seats(plan, folder, AGREES)) {
        assertThat(runs(again, plan, table)).as("it stays over").isPresent();
      }
    }
  }

  /** The task writes at the last possible moment: when it is interrupted. */
  @Test
  void anAbortAlsoDestroysWhatARunningTaskWrites() throws Exception {
    Plan plan = read.orElseThrow();
    CeremonyFolder folder = CeremonyFolder.of(home, "small");
    Dealing late =
        (lead, task) -> {
          PrivateFiles.replace(folder.abort(), "enough");
          try {
            new CountDownLatch(1).await();
            throw new AssertionError("only an interrupt ends this task");
          } finally {
            Files.createDirectories(folder.making(lead).resolve("shares.part"));
          }
        };

    try (TableRun table = table(plan, folder);
        SeatProcess seats = seats(plan, folder, AGREES, late)) {
      CompletableFuture<Optional<Fault>> run =
          CompletableFuture.supplyAsync(() -> runs(seats, plan, table));
      assertThat(table.await(run)).isPresent();
      assertThat(run.get().orElseThrow().detail()).contains("enough");
    }

    assertThat(folder.making("amber")).doesNotExist();
  }

  @Test
  void aMachineWhoseClockIsWrongTakesNoSeat() throws Exception {
    Plan plan = read.orElseThrow();
    CeremonyFolder folder = CeremonyFolder.of(home, "small");
    Clock late = Clock.fixed(Instant.ofEpochSecond(plan.notAfter() + 1), ZoneOffset.UTC);

    assertThatThrownBy(() ->
            new SeatProcess(
                Board.of(plan),
                folder,
                AGREES,
                NOBODY_DEALS,
                line -> {},
                late,
                TIMEOUT,
                SOFTWARE,
                ScryptCost.DEFAULT))
        .isInstanceOf(CeremonyException.class)
        .hasMessageContaining("ceremony:clock");
  }

  private TableRun table(Plan plan, CeremonyFolder folder) throws IOException {
    return TableRun.begin(
        plan, folder, new InetSocketAddress("127.0.0.1", 0), roster -> {}, line -> {}, clock);
  }

  private SeatProcess seats(Plan plan, CeremonyFolder folder, Person person) throws IOException {
    SecureRandom random = new SecureRandom();
    Dealing here =
        (lead, task) ->
            new SeatWorker(
                    plan,
                    folder.places(plan, lead),
                    Engines.best(),
                    random,
                    (key, bits, mixed) -> InsecureTestPrimes.first())
                .run(task);
    return seats(plan, folder, person, here);
  }

  private SeatProcess seats(Plan plan, CeremonyFolder folder, Person person, Dealing dealing) {
    return new SeatProcess(
        Board.of(plan),
        folder,
        person,
        dealing,
        line -> {},
        clock,
        TIMEOUT,
        SOFTWARE,
        ScryptCost.DEFAULT);
  }

  private static Optional<Fault> runs(SeatProcess seats, Plan plan, TableRun table) {
    try {
      return seats.run(List.copyOf(plan.seats()), new Endpoint("127.0.0.1", table.port()));
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
