package io.countersign.coordinator.http;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.RecordTaker;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Settings and dependencies of the HTTP API.
 *
 * @param coordinator the coordinator's name
 * @param ring identifies requesters by their pinned TLS certificates
 * @param host address to listen on
 * @param port port to listen on; 0 picks a free one
 * @param tls creates server engines with the coordinator's key and the pinned certificates
 * @param clock wall clock
 * @param limits size, time and concurrency limits
 * @param records the store of configuration records, including number 0
 * @param tokens true to accept access tokens; {@code tls} must then admit clients without a
 *     certificate
 */
public record HttpSetup(
    String coordinator,
    Ring ring,
    String host,
    int port,
    Supplier<SSLEngine> tls,
    Clock clock,
    Limits limits,
    RecordTaker.Keeper records,
    boolean tokens) {

  /**
   * Size, time and concurrency limits of the API.
   *
   * @param bodyOctets maximum size of a request body in bytes
   * @param bodies maximum concurrent uploads; a body that arrives whole with its headers does not
   *     count
   * @param bodyTime time allowed for a body to arrive
   * @param idle idle timeout of a connection; longer than {@code waitMax}
   * @param connections maximum open connections; a further one evicts another
   * @param waitMax maximum wait of a long poll
   * @param answer the coordinator's reply timeout, not counting a long poll's wait
   */
  public record Limits(
      long bodyOctets,
      int bodies,
      Duration bodyTime,
      Duration idle,
      int connections,
      Duration waitMax,
      Duration answer) {
    /**
     * Returns the defaults: 16 concurrent bodies of 2 MiB in 10 s, 1,024 connections, long polls of
     * up to 60 s.
     */
    public static Limits defaults() {
      return new Limits(
          2L * 1024 * 1024,
          16,
          Duration.ofSeconds(10),
          Duration.ofSeconds(75),
          1024,
          Duration.ofSeconds(60),
          Duration.ofSeconds(10));
    }
  }
}
