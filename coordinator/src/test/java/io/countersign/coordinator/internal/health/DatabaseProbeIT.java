package io.countersign.coordinator.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.findings.DatabaseFindings;
import io.countersign.protocol.testing.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DatabaseProbeIT {
  private static void execute(PostgresServer server, String... commands) throws SQLException {
    try (Connection session =
            DriverManager.getConnection(
                "jdbc:postgresql://" + server.address() + "/postgres", PostgresServer.USER, "");
        Statement statement = session.createStatement()) {
      for (String command : commands) {
        statement.execute(command);
      }
    }
  }

  private static List<String> found(List<DatabaseProbe> probes, Instant now) {
    DatabaseView view = new DatabaseView(probes.stream().map(DatabaseProbe::look).toList());
    return DatabaseFindings.of(Observed.of(view), now).stream()
        .map(one -> one.cause() + " " + one.subject())
        .toList();
  }

  /** Each look waits for the servers. */
  private static void await(List<DatabaseProbe> probes, String... expected) {
    assertThat(
            Stream.generate(() -> found(probes, Instant.EPOCH))
                .limit(500)
                .anyMatch(List.of(expected)::equals))
        .as(() -> found(probes, Instant.EPOCH).toString())
        .isTrue();
  }

  @Test
  void aUserWithoutRightsSeesCertificatesEndAndAReplicaStop() throws IOException, SQLException {
    try (PostgresServer primary = PostgresServer.start()) {
      execute(primary, "CREATE USER plain");
      List<DatabaseProbe> probes;
      String subject;
      try (PostgresServer replica = primary.replica()) {
        subject = " database " + replica.address();
        probes =
            DatabaseProbe.of(
                "jdbc:postgresql://%s,%s/postgres?targetServerType=primary&sslmode=verify-full&sslrootcert=%s"
                    .formatted(primary.address(), replica.address(), primary.certificate()),
                "plain",
                "");
        await(probes);

        Instant end = Instant.ofEpochSecond(probes.get(0).look().certificateUntil());
        assertThat(found(probes, end.minus(Duration.ofDays(31)))).isEmpty();
        assertThat(found(probes, end.minus(Duration.ofDays(29))))
            .contains(
                "database-certificate-expiring database",
                "database-certificate-expiring" + subject);
        assertThat(found(probes, end)).contains("database-certificate-expired" + subject);

        execute(replica, "ALTER SYSTEM SET primary_conninfo = ''", "SELECT pg_reload_conf()");
        await(probes, "database-replica-behind" + subject);
      }
      await(probes, "database-member-silent" + subject);
    }
  }
}
