package io.countersign.coordinator.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import com.typesafe.config.ConfigFactory;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.Ed25519Ring;
import io.countersign.protocol.testing.Firewall;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests privileges, TLS, poolers and other database setups against a real PostgreSQL. */
class DatabaseSetupIT {
  private static final Octets GENESIS = Octets.ofHex("01".repeat(32));
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static Postgres postgres;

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

  private static Firewall firewallOf(Database database) throws IOException {
    URI server = URI.create(database.url().substring("jdbc:".length()));
    return new Firewall(server.getHost(), server.getPort());
  }

  private static Database behind(Firewall firewall, Database database) {
    String url = database.url().replaceFirst("//[^/]+", "//" + firewall.address());
    return new Database(url, database.user(), database.password(), database.life());
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLargeWriteOnAForgottenConnectionFails() throws Exception {
    Database database = postgres.database();
    try (Firewall firewall = firewallOf(database);
        Connection session = behind(firewall, database).connect(TIMEOUT);
        PreparedStatement statement = session.prepareStatement("SELECT length(?)")) {
      session.setNetworkTimeout(Runnable::run, 100);
      statement.setBytes(1, new byte[16 << 20]);

      firewall.forget();

      assertThatThrownBy(statement::execute).isInstanceOf(SQLException.class);
      assertThat(session.isClosed()).isTrue();
    }
  }

  @Test
  @Tag("slow")
  void theLeaseAndTheJournalReplaceForgottenConnections() throws Exception {
    Database direct = postgres.database();
    direct.prepare("ring", GENESIS);
    try (Firewall firewall = firewallOf(direct);
        Lease lease = new Lease(behind(firewall, direct), "c-1", "here:1")) {
      ActorTestKit kit = kit(behind(firewall, direct));
      try {
        assertThat(lease.take()).isTrue();
        TestProbe<String> told = kit.createTestProbe();
        ActorRef<String> writer = kit.spawn(new Writer("one", told.getRef()));
        writer.tell("before");
        assertThat(told.receiveSeveralMessages(3, TIMEOUT)).endsWith("stored");

        firewall.forget();

        assertThatThrownBy(lease::renew).isInstanceOf(SQLException.class);
        assertThat(lease.renew()).isTrue();
        writer.tell("after");
        assertThat(told.receiveSeveralMessages(2, TIMEOUT)).endsWith("stored");
      } finally {
        kit.shutdownTestKit();
      }
    }
  }

  @Test
  void theHolderWritesDurablyWhateverOptionsTheUrlHas() throws SQLException {
    Database plain = postgres.database();
    execute(plain, "CREATE SCHEMA own");
    Database database =
        with(plain, "options=-c%20search_path%3Down%20-c%20synchronous_commit%3Doff");
    database.prepare("ring", GENESIS);
    execute(
        database,
        "ALTER TABLE event_journal ADD synced TEXT DEFAULT current_setting('synchronous_commit')");
    ActorTestKit kit = kit(database);
    try (Lease lease = new Lease(database, "c-1", "here:1")) {
      assertThat(lease.take()).isTrue();
      TestProbe<String> told = kit.createTestProbe();

      kit.spawn(new Writer("one", told.getRef())).tell("event");

      assertThat(told.receiveSeveralMessages(3, TIMEOUT)).endsWith("stored");
      assertThat(value(plain, "SELECT synced FROM own.event_journal")).isEqualTo("on");
      assertThat(value(database, "SHOW synchronous_commit")).isEqualTo("on");
      assertThat(value(database, "SHOW lock_timeout")).isEqualTo("4s");
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void aStricterSynchronousCommitStays() throws SQLException {
    Database database = with(postgres.database(), "options=-c%20synchronous_commit%3Dremote_apply");

    assertThat(value(database, "SHOW synchronous_commit")).isEqualTo("remote_apply");
  }

  /** Two clients of a pooler in transaction mode are given the same server session. */
  @Test
  void refusesASharedSession() throws SQLException {
    try (Connection shared = postgres.database().connect(TIMEOUT)) {
      assertThatThrownBy(() -> DatabaseChecks.requireOwnSessions(shared, shared))
          .isInstanceOf(SQLNonTransientException.class)
          .hasMessageContaining("pool_mode = session");
    }
  }

  @Test
  void namesTheOptionForTheRootCertificate(@TempDir Path folder) throws SQLException {
    Database database = postgres.database();
    String verify = "sslmode=verify-full&sslrootcert=";

    assertFault(with(database, verify + folder.resolve("root.crt")), "add sslrootcert=FILE");
    assertFault(
        with(database, "sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory"),
        "check that sslrootcert=FILE");
    with(database, verify + postgres.certificate()).prepare("ring", GENESIS);
  }

  @Test
  void namesTheRightsThatAreMissing() throws SQLException {
    Database owner = postgres.database();
    Database user = new Database(owner.url(), "clerk", "", "first");
    assertFault(user, "check the user, the password file");
    execute(owner, "CREATE ROLE clerk LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC");

    assertFault(user, "GRANT USAGE, CREATE ON SCHEMA public TO clerk");
    assertFault(with(user, "currentSchema=none"), "the schema in its search_path");
    assertFault(new Database(owner.url() + "x", "clerk", "", "first"), "create the database");

    owner.prepare("ring", GENESIS);
    assertFault(user, "GRANT INSERT ON event_journal TO clerk");
    assertThatThrownBy(() -> user.check(GENESIS))
        .satisfies(fault ->
            execute(owner, String.valueOf(fault.getMessage()).replaceFirst(".* run ", "")));
    user.prepare("ring", GENESIS);
  }

  /** More writes than the plug-in buffers by default. */
  @Test
  void writesWaitWhileTheDatabaseIsSlow() throws SQLException {
    int writers = 2_000;
    Database database = with(postgres.database(), "socketTimeout=0");
    database.prepare("ring", GENESIS);
    execute(
        database,
        """
        CREATE TABLE gate ();
        CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          WHILE NOT EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.05); END LOOP;
          RETURN NULL;
        END $$;
        CREATE TRIGGER wait BEFORE INSERT ON event_journal EXECUTE FUNCTION wait()
        """);
    ActorTestKit kit = kit(database);
    try (Lease lease = new Lease(database, "c-1", "here:1")) {
      assertThat(kit.system().settings().config().getInt("jdbc-journal.bufferSize"))
          .isGreaterThan(CoordinatorLimits.defaults().openRequests());
      assertThat(lease.take()).isTrue();
      TestProbe<String> told = kit.createTestProbe();
      List<ActorRef<String>> all = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        all.add(kit.spawn(new Writer("writer-" + i, told.getRef())));
      }
      assertThat(told.receiveSeveralMessages(writers, TIMEOUT)).containsOnly("recovered");

      all.forEach(writer -> writer.tell("event"));
      assertThat(told.receiveSeveralMessages(writers, TIMEOUT)).containsOnly("writing");
      execute(database, "INSERT INTO gate DEFAULT VALUES");

      assertThat(told.receiveSeveralMessages(writers, TIMEOUT)).containsOnly("stored");
    } finally {
      kit.shutdownTestKit();
    }
  }

  /** A persistent actor that stores each text it is sent, and reports its progress. */
  private static final class Writer extends EventSourcedBehavior<String, String, String> {
    private final ActorRef<String> told;

    Writer(String id, ActorRef<String> told) {
      super(PersistenceId.ofUniqueId(id));
      this.told = told;
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public SignalHandler<String> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.class, (state, signal) -> told.tell("recovered"))
          .build();
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (state, text) -> {
        told.tell("writing");
        return Effect().persist(text).thenRun(() -> told.tell("stored"));
      };
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, event) -> event;
    }
  }

  /** The product's settings, with time-outs that the speed of the machine cannot reach. */
  private static ActorTestKit kit(Database database) {
    return ActorTestKit.create(
        ConfigFactory.parseMap(
                Map.of(
                    "jdbc-journal.circuit-breaker.call-timeout", TIMEOUT,
                    "jdbc-journal.recovery-event-timeout", TIMEOUT,
                    "jdbc-journal.slick.db.connectionTimeout", TIMEOUT,
                    "akka.actor.testkit.typed.default-timeout", TIMEOUT,
                    "akka.actor.testkit.typed.system-shutdown-default", TIMEOUT))
            .withFallback(ConfigFactory.parseMap(SharedJournal.settings(database))));
  }

  private static void assertFault(Database database, String step) {
    assertThatThrownBy(() -> database.check(GENESIS))
        .isInstanceOf(SQLNonTransientException.class)
        .hasMessageContaining(step);
    assertThatThrownBy(() -> database.prepare("ring", GENESIS))
        .isInstanceOf(SQLNonTransientException.class)
        .hasMessageContaining(step);
  }

  private static Database with(Database database, String query) {
    return new Database(
        database.url() + "?" + query, database.user(), database.password(), database.life());
  }

  private static void execute(Database database, String sql) throws SQLException {
    try (Connection connection = database.connect(TIMEOUT);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static String value(Database database, String query) throws SQLException {
    try (Connection connection = database.connect(TIMEOUT);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      assertThat(row.next()).isTrue();
      return row.getString(1);
    }
  }

  @Test
  void aRecordThatIsSignedAgainAfterAFailoverIsNoFork() throws Exception {
    Ed25519Ring made = new Ed25519Ring(TestRing.shared(2, 3));
    Ring ring = Ed25519Ring.open(made.first(5));
    Jws.Unsigned draft = Ed25519Ring.draft(ring, RingChange.of(ring).revoke(TestRing.VISITOR));
    Jws.Unsigned rival = Ed25519Ring.draft(ring, RingChange.of(ring).revoke("agent-1-1"));
    Database database = postgres.database();
    database.prepare("ring", GENESIS);
    List<String> kept = new ArrayList<>();
    SharedRecords records = new SharedRecords(database, next -> kept.add(next.text()));

    records.keep(ring.next(made.sign(draft).text()));
    records.keep(ring.next(made.sign(draft).text()));

    assertThatThrownBy(() -> records.keep(ring.next(made.sign(rival).text())))
        .hasMessageContaining("another record of number 1");
    assertThat(kept).hasSize(2).doesNotHaveDuplicates();
    assertThat(records.exchange(0)).containsExactly(kept.get(0));
    assertThat(records.waiting(1)).contains(kept.get(0));
    assertThatThrownBy(() -> records.keep(ring.next(made.sign(rival).text())))
        .hasMessageContaining("another record of number 1");
    records.keep(ring.next(kept.get(0)));
    assertThat(kept).hasSize(3);
    assertThat(records.exchange(1)).isEmpty();
    assertThat(records.waiting(1)).isEmpty();
  }
}
