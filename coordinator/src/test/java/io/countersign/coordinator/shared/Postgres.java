package io.countersign.coordinator.shared;

import io.countersign.protocol.testing.PostgresServer;
import java.nio.file.Path;

/** A temporary PostgreSQL server for coordinators. */
public final class Postgres implements AutoCloseable {
  private final PostgresServer server = PostgresServer.start();

  private Postgres() {}

  /** Starts the server. If PostgreSQL is not installed, skips the test, except in CI. */
  public static Postgres start() {
    return new Postgres();
  }

  /** The server's self-signed certificate, for 127.0.0.1. */
  public Path certificate() {
    return server.certificate();
  }

  /** Creates a database and returns a coordinator's settings for it. */
  public Database database() {
    return new Database(server.createDatabase(), PostgresServer.USER, "", "first");
  }

  @Override
  public void close() {
    server.close();
  }
}
