package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.countersign.coordinator.internal.ca.CaDatabase;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.coordinator.internal.retention.Archiver;
import io.countersign.coordinator.internal.retention.Retention;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.Lease;
import io.countersign.coordinator.shared.NotOurDatabase;
import io.countersign.coordinator.shared.Postgres;
import io.countersign.coordinator.shared.SharedJournal;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests several coordinators on one PostgreSQL database: one is active, and no other can write
 * (I6).
 */
class SharedDatabaseIT {
  private static final byte[] DOCUMENT = "Nine crates.".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final TestRing RING = Rings.SMALL;

  private static Postgres postgres;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    postgres = Postgres.start();
  }

  @AfterAll
  static void stop() {
    if (postgres != null) {
      postgres.close();
    }
  }

  private static Database prepared() throws SQLException {
    Database database = postgres.database();
    database.prepare(RING.ring().name(), RING.ring().genesis());
    return database;
  }

  private static Database life(Database database, String life) {
    return new Database(database.url(), database.user(), database.password(), life);
  }

  @Test
  void aReaderMissesNoEventThatCommitsLateAndNoticesARestore() throws Exception {
    Database database = prepared();
    EventSource source = new SharedJournal(database).source();
    try (Lease holder = new Lease(database, "c-1", "here:1")) {
      assertThat(holder.take()).isTrue();
      long now = System.currentTimeMillis();
      end(database, 1, now, "a");
      end(database, 3, now, "c");
      EventSource.Part first = source.after(EventSource.START, manifest -> true);
      end(database, 2, now, "b");
      EventSource.Part late = source.after(first.position(), manifest -> true);

      assertThat(first.events()).map(EventSource.Event::persistenceId).containsExactly("a", "c");
      assertThat(late.events()).map(EventSource.Event::persistenceId).containsExactly("b", "c");
      assertThat(source.after(late.position(), manifest -> true).events()).isEmpty();

      execute(
          database, "SET countersign.life = 'first'; DELETE FROM event_journal WHERE ordering > 1");
      end(database, 3, 1, "d");
      EventSource.Part restored = source.after(late.position(), manifest -> true);
      assertThat(restored.events()).map(EventSource.Event::persistenceId).containsExactly("a", "d");
      assertThat(source.after(restored.position(), manifest -> true).events())
          .as("an old gap")
          .isEmpty();
    }
  }

  private static void end(Database database, int number, long written, String id)
      throws SQLException {
    execute(
        database,
        "SET countersign.life = 'first'; INSERT INTO event_journal VALUES (%d, '%s', 1, false, '', %d, '', 1, 'failed/1', 'x')"
            .formatted(number, id, written));
  }

  @Test
  void anotherTakesOverWhenTheHoldersSessionEnds() throws SQLException {
    Database first = prepared();
    try (Lease holder = new Lease(first, "c-1", "here:1");
        Lease other = new Lease(life(first, "second"), "c-2", "here:2")) {
      assertThat(holder.take()).isTrue();
      assertThat(other.take()).isFalse();
      assertThat(other.holder()).contains(new Lease.Holder("c-1", "here:1"));
      assertThat(holder.renew()).isTrue();

      holder.leave();

      assertThat(takes(other)).isTrue();
      assertThat(holder.renew()).isFalse();
      assertThat(holder.holder()).contains(new Lease.Holder("c-2", "here:2"));
    }
  }

  /** A frozen process keeps its session, and yet loses the lease. */
  @Test
  void anotherTakesOverWhenTheHolderIsSilentForTooLong() throws SQLException {
    Database first = prepared();
    try (Lease holder = new Lease(first, "c-1", "here:1");
        Lease other = new Lease(life(first, "second"), "c-2", "here:2")) {
      assertThat(holder.take()).isTrue();
      execute(first, "UPDATE countersign_lease SET until = now() - interval '1 ms'");

      assertThat(other.take()).isTrue();
      assertThat(holder.renew()).isFalse();
    }
  }

  @Test
  void aHolderWhoseConnectionBrokeStillHasIt() throws SQLException {
    Database first = prepared();
    try (Lease holder = new Lease(first, "c-1", "here:1");
        Lease other = new Lease(life(first, "second"), "c-2", "here:2")) {
      assertThat(holder.take()).isTrue();
      holder.leave();
      assertThat(holder.renew()).isTrue();

      assertThat(other.take()).isFalse();
    }
  }

  /** The active coordinator decides what has expired. */
  @Test
  void tellsHowFarAClockIsOff() throws SQLException {
    Database database = prepared();
    try (Lease lease = new Lease(database, "c-1", "here:1")) {
      assertThat(lease.ahead(InstantSource.system())).isLessThan(Duration.ofMinutes(1));
      InstantSource tomorrow = InstantSource.offset(InstantSource.system(), Duration.ofDays(1));
      assertThat(lease.ahead(tomorrow)).isGreaterThan(Duration.ofHours(23));
    }
  }

  @Test
  void belongsToOneRing() throws SQLException {
    Database database = prepared();

    assertThatThrownBy(() -> database.prepare("other", Octets.ofHex("00".repeat(32))))
        .isInstanceOf(NotOurDatabase.class)
        .hasMessageContaining("belongs to another ring");
  }

  @Test
  void theNextLifeFinishesWhatTheFormerAccepted() throws SQLException {
    Database first = prepared();
    Database second = life(first, "second");
    SignedRequest request =
        RING.request(
            DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
    try (FakeNet net = new FakeNet(RING);
        Lease former = new Lease(first, "c-1", "here:1");
        Lease next = new Lease(second, "c-2", "here:2")) {
      assertThat(former.take()).isTrue();
      TestCoordinator deposed = TestCoordinator.standby(RING, net, folder.resolve("first"), first);
      try (deposed) {
        deposed.system().tell(new CoordinatorCommand.Serve(new SharedJournal(first).requests()));
        net.cut(); // It accepts, and gets no further.
        assertThat(deposed.submit(request, DOCUMENT))
            .isInstanceOf(CoordinatorCommand.Accepted.class);
        former.leave();
        assertThat(takes(next)).isTrue();

        SignedRequest late =
            RING.request(
                "x".getBytes(StandardCharsets.UTF_8),
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                "parallel",
                Instant.now());
        assertThat(deposed.submit(late, "x".getBytes(StandardCharsets.UTF_8)))
            .as("a life without the lease writes nothing")
            .isInstanceOf(CoordinatorCommand.Unwritable.class);
      }
    }
    assertThat(new SharedJournal(second).requests().open())
        .containsExactly(RequestDirectory.PREFIX + request.id().hex());
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator successor =
            TestCoordinator.standby(RING, net, folder.resolve("second"), second)) {
      successor.system().tell(new CoordinatorCommand.Serve(new SharedJournal(second).requests()));

      CoordinatorCommand.Found found = successor.found(request.id(), TIMEOUT);
      assertThat(found.view().state()).isEqualTo("signed");
      assertThat(new SharedJournal(second).requests().open()).isEmpty();
      assertThat(new SharedJournal(second).requests().ended()).hasSize(1);
      String prefix = request.id().hex().substring(0, 7);
      assertThat(
              TestCoordinator.await(
                  successor.ask(to -> new CoordinatorCommand.FindIds("", prefix, 9, to))))
          .isEqualTo(new CoordinatorCommand.Ids(List.of(request.id())));
    }
  }

  @Test
  void theNextLifeReleasesACommittedSignatureUnaskedAndWithoutDevices() throws Exception {
    Database first = prepared();
    Database second = life(first, "second");
    SignedRequest request =
        RING.request(
            DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
    execute(
        first,
        "ALTER TABLE event_journal ADD CONSTRAINT halt CHECK (event_ser_manifest NOT LIKE 'signed/%')");
    try (Lease former = new Lease(first, "c-1", "here:1");
        Lease next = new Lease(second, "c-2", "here:2")) {
      assertThat(former.take()).isTrue();
      try (FakeNet net = new FakeNet(RING);
          TestCoordinator halted = TestCoordinator.standby(RING, net, folder.resolve("1"), first)) {
        halted.system().tell(new CoordinatorCommand.Serve(new SharedJournal(first).requests()));
        halted.submit(request, DOCUMENT);
        awaitEvent(halted, first, "combined/1");
      }
      former.leave();
      assertThat(takes(next)).isTrue();
      execute(second, "ALTER TABLE event_journal DROP CONSTRAINT halt");
      try (FakeNet net = new FakeNet(RING);
          TestCoordinator successor =
              TestCoordinator.standby(RING, net, folder.resolve("2"), second)) {
        net.cut();
        successor.system().tell(new CoordinatorCommand.Serve(new SharedJournal(second).requests()));
        awaitEvent(successor, second, "signed/3");

        assertThat(successor.found(request.id(), TIMEOUT).signature()).isPresent();
      }
    }
  }

  private static void awaitEvent(TestCoordinator coordinator, Database database, String manifest) {
    String events = "LIKE 'request|%' AND event_ser_manifest = '" + manifest + "'";
    TestProbe.create(coordinator.system())
        .awaitAssert(TIMEOUT, () -> assertThat(count(database, events)).as(manifest).isPositive());
  }

  @Test
  void theNextLifeHasTheCaDatabaseAndTheFormerCannotWriteToIt() throws Exception {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    TestPurposes.revise(made, made.ring(), false, "x509", "crl");
    Ring.KeySet key = made.ring().key(TestRing.MAIN).orElseThrow();
    Database first = postgres.database();
    first.prepare(made.ring().name(), made.ring().genesis());
    Database second = life(first, "second");
    try (Lease former = new Lease(first, "c-1", "here:1");
        Lease next = new Lease(second, "c-2", "here:2")) {
      assertThat(former.take()).isTrue();
      try (FakeNet net = new FakeNet(made);
          TestCoordinator deposed =
              TestCoordinator.standby(made, net, folder.resolve("1"), first)) {
        deposed.system().tell(new CoordinatorCommand.Serve(new SharedJournal(first).requests()));
        for (byte[] content :
            List.of(
                TestCrls.root(key.publicKey()),
                TestCrls.leaf(10, key.publicKey(), "2090-01-01T00:00:00Z"),
                TestCrls.crl(1),
                TestCrls.crl(2, 10))) {
          assertThat(signAsCa(made, deposed, content).state()).isEqualTo("signed");
        }
        new SharedJournal(first).documentCleaner(TestRing.COORDINATOR, made.ring()).run();
        former.leave();
        assertThat(takes(next)).isTrue();
        CaService stale = CaService.get(deposed.system());
        KeyChain chain = TestCoordinator.await(stale.lookUp(db -> db.chain(key))).orElseThrow();
        assertThatThrownBy(() ->
                TestCoordinator.await(
                    stale.importChain(key, chain, ChainTrust.of(made.ring()), "operator")))
            .hasMessageContaining("another coordinator answers");
      }
      assertThat(new SharedJournal(second).requests().open()).isEmpty();
      try (FakeNet net = new FakeNet(made);
          TestCoordinator successor =
              TestCoordinator.standby(made, net, folder.resolve("2"), second)) {
        successor.system().tell(new CoordinatorCommand.Serve(new SharedJournal(second).requests()));
        CaService service = CaService.get(successor.system());

        assertThat(signAsCa(made, successor, TestCrls.crl(3)).reason())
            .contains("drops the revocation");
        CaDatabase.Page page =
            TestCoordinator.await(
                service.lookUp(db ->
                    db.inventory().search(key, CertificateQuery.all(CertificateType.X509), "", 1)));
        assertThat(page.next()).contains("1");
        page =
            TestCoordinator.await(
                service.lookUp(db ->
                    db.inventory()
                        .search(key, CertificateQuery.all(CertificateType.X509), "1", 1)));
        assertThat(page.certificates()).extracting(c -> c.serial().intValue()).containsExactly(10);
        assertThat(page.next()).isEmpty();

        // What another coordinator stored in between is found after the lease has returned.
        CertificateQuery leaves =
            CertificateQuery.all(CertificateType.X509)
                .withSubjects(List.of("leaf"), List.of(), List.of());
        execute(
            second,
            """
            SET countersign.life = '%s';
            INSERT INTO event_journal
              (persistence_id, sequence_number, writer, event_ser_id, event_ser_manifest, event_payload)
            SELECT persistence_id || 'x1', 2, writer, 0, event_ser_manifest, event_payload
              FROM event_journal WHERE persistence_id LIKE '%%issued|a|a';
            UPDATE countersign_lease SET epoch = epoch + 2
            """
                .formatted(second.life()));
        assertThat(TestCoordinator.await(service.search(key, leaves, "", 9)).certificates())
            .hasSize(2);

        assertThat(count(second, "LIKE 'ca|%|crl'")).as("a replaced CRL leaves no row").isOne();
        Instant later = Instant.parse("2100-01-01T00:00:00Z");
        TestCoordinator.await(
            service.lookUp(db ->
                db.archive(key, later, true, ArchiveCopies.ALONE)
                    + db.archive(key, later, true, ArchiveCopies.ALONE)));
        assertThat(count(second, "LIKE 'ca|" + key.serial() + "issued|%'"))
            .as("the revoked one stays")
            .isOne();
        assertThat(
                TestCoordinator.await(service.search(key, leaves.unexpiredAt(Instant.EPOCH), "", 9))
                    .certificates())
            .hasSize(2);
      }
    }
  }

  private static int count(Database database, String ids) throws SQLException {
    try (Connection open =
            DriverManager.getConnection(database.url(), database.user(), database.password());
        Statement statement = open.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT count(*) FROM event_journal WHERE persistence_id " + ids)) {
      return row.next() ? row.getInt(1) : 0;
    }
  }

  private static RequestView signAsCa(TestRing made, TestCoordinator coordinator, byte[] content) {
    String purpose = ContentKind.of(content).purpose();
    SignedRequest request =
        TestPurposes.request(made, TestRing.MAIN, purpose, "tbs", content, Instant.now());
    assertThat(coordinator.submit(request, content))
        .isInstanceOf(CoordinatorCommand.Accepted.class);
    return coordinator.found(request.id(), TIMEOUT).view();
  }

  @Test
  @Tag("slow")
  void dropsDocumentsAndThenOldRequestsOnceAllCoordinatorsAreReady()
      throws IOException, SQLException {
    TestRing three = TestRing.withThreeCoordinators(2, 3);
    Ring ring = three.ring();
    Database database = postgres.database();
    database.prepare(ring.name(), ring.genesis());
    SharedJournal journal = new SharedJournal(database);
    SignedRequest signed = request(three);
    SignedRequest cancelled = request(three);
    SignedRequest open = request(three);
    try (Lease lease = new Lease(database, TestRing.COORDINATOR, "here:1")) {
      assertThat(lease.take()).isTrue();
      CoordinatorCommand.Found before;
      try (FakeNet net = new FakeNet(three);
          TestCoordinator first = TestCoordinator.standby(three, net, folder, database)) {
        first.system().tell(new CoordinatorCommand.Serve(journal.requests()));
        first.submit(signed, DOCUMENT);
        before = first.found(signed.id(), TIMEOUT);
        net.cut();
        first.submit(open, DOCUMENT);
        first.submit(cancelled, DOCUMENT);
        TestCoordinator.await(
            first.ask(to -> new CoordinatorCommand.Cancel(cancelled.id(), TestRing.REQUESTER, to)));
      }
      Runnable cleaner = journal.documentCleaner(TestRing.COORDINATOR, ring);

      for (Ring.Party other : ring.parties(Role.COORDINATOR)) {
        if (!other.name().equals(TestRing.COORDINATOR)) {
          cleaner.run();
          assertThat(withDocument(database)).as(other.name() + " is not upgraded yet").hasSize(3);
          new SharedJournal(life(database, other.name())).documentCleaner(other.name(), ring).run();
        }
      }
      cleaner.run();

      assertThat(withDocument(database)).containsExactly(RequestDirectory.PREFIX + open.id().hex());
      try (FakeNet net = new FakeNet(three);
          TestCoordinator next = TestCoordinator.standby(three, net, folder, database)) {
        next.system().tell(new CoordinatorCommand.Serve(journal.requests()));

        CoordinatorCommand.Found after = next.found(signed.id(), Duration.ZERO);
        assertThat(after.view().state()).isEqualTo("signed");
        assertThat(evidence(three, after).octets()).isEqualTo(evidence(three, before).octets());
        assertThat(after.signature().orElseThrow().octets())
            .isEqualTo(before.signature().orElseThrow().octets());
        assertThat(next.found(open.id(), TIMEOUT).view().state()).isEqualTo("signed");
        assertThat(next.submit(cancelled, DOCUMENT))
            .isInstanceOfSatisfying(
                CoordinatorCommand.Found.class,
                again -> assertThat(again.view().state()).isEqualTo("refused"));
      }
      cleaner.run();
      assertThat(withDocument(database)).isEmpty();

      assertArchiving(three, database, lease, before);
    }
  }

  /** Each step has a new archiver, as after a crash, and the lease changes hands midway. */
  private void assertArchiving(
      TestRing three, Database first, Lease lease, CoordinatorCommand.Found signed)
      throws IOException, SQLException {
    Ring ring = three.ring();
    List<String> names = ring.parties(Role.COORDINATOR).stream().map(Ring.Party::name).toList();
    Map<String, Path> folders = new HashMap<>();
    for (String name : names) {
      folders.put(name, Files.createDirectory(folder.resolve("of-" + name)));
    }
    List<Database> lives = List.of(first, life(first, "second"), life(first, "third"));
    IntFunction<Archiver> archiver =
        n ->
            new SharedJournal(lives.get(n)).archiver(names.get(n), ring, folders.get(names.get(n)));
    Instant later = Instant.now().plus(Duration.ofDays(31));
    Retention due = new Retention(Duration.ofDays(30), () -> later, ring);
    SharedJournal journal = new SharedJournal(first);

    IntFunction<ArchiveCopies> copies =
        n -> new SharedJournal(lives.get(n)).certificateCopies(names.get(n), ring);
    for (int standby = 1; standby <= 2; standby++) {
      assertThat(copies.apply(0).othersHave("ca-archive/a")).isFalse();
      copies.apply(standby).confirm(Set.of("ca-archive/a", "ca-archive/b"));
    }
    assertThat(copies.apply(0).othersHave("ca-archive/a")).isTrue();

    assertThat(archiver.apply(1).finish()).as("a standby begins none").isFalse();
    archiver.apply(0).begin(new Retention(Duration.ofDays(32), () -> later, ring));
    assertThat(archiver.apply(0).finish()).as("none is due").isTrue();
    archiver.apply(0).begin(due);
    assertThat(archiver.apply(0).finish()).isFalse();
    // As if it had stopped between writing its file and saying so.
    execute(first, "UPDATE countersign_archiving SET copies = '{}'");
    assertThat(archiver.apply(0).finish()).isFalse();
    lease.leave();
    try (Lease next = new Lease(lives.get(1), names.get(1), "here:2")) {
      assertThat(takes(next)).isTrue();
      Archiver waiting = archiver.apply(1);
      waiting.begin(due);
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 30; i++) {
                  waiting.finish();
                }
              })
          .hasMessageContaining("is not yet written by " + names.get(2) + ":");
      assertThat(archiver.apply(2).finish()).isFalse();
      assertThat(archiver.apply(0).finish()).as("it no longer serves").isFalse();
      assertThat(journal.requests().ended()).hasSize(3);

      assertThat(archiver.apply(1).finish()).isTrue();
      archiver.apply(1).begin(due);
      assertThat(archiver.apply(1).finish()).isTrue();
    }
    assertThat(journal.requests().startingWith(RequestDirectory.PREFIX, 10)).isEmpty();
    for (Path own : folders.values()) {
      List<Path> archives = ArchiveBatch.archivesIn(own);
      assertThat(archives).hasSize(1);
      assertThat(ArchivedRequest.ids(archives.get(0), "")).hasSize(3);
      assertThat(archives.get(0))
          .hasSameBinaryContentAs(ArchiveBatch.archivesIn(folders.get(names.get(0))).get(0));
    }
    Path archive = ArchiveBatch.archivesIn(folders.get(names.get(2))).get(0);
    assertThat(
            ArchivedRequest.evidence(
                    archive, signed.request().id(), ring, MemoryRecords.from(three.text()))
                .orElseThrow()
                .octets())
        .isEqualTo(evidence(three, signed).octets());
  }

  private static SignedRequest request(TestRing ring) {
    return ring.request(
        DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  }

  private static EvidenceFile evidence(TestRing ring, CoordinatorCommand.Found found)
      throws IOException {
    return found.signature().orElseThrow().evidence().complete(MemoryRecords.from(ring.text()));
  }

  /** Returns the persistence ids that have the document's bytes in any event. */
  private static List<String> withDocument(Database database) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(database.url(), database.user(), database.password());
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT persistence_id FROM event_journal"
                    + " WHERE position('Nine crates.'::bytea IN event_payload) > 0")) {
      List<String> ids = new ArrayList<>();
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
      return ids;
    }
  }

  /** Retries the lease, because the database notices the end of a session with a delay. */
  private static boolean takes(Lease lease) throws SQLException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    boolean taken = lease.take();
    while (!taken && System.nanoTime() < end) {
      taken = lease.take();
    }
    return taken;
  }

  private static void execute(Database database, String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection(database.url(), database.user(), database.password());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
