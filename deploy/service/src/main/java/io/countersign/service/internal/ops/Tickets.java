package io.countersign.service.internal.ops;

import io.countersign.protocol.evidence.Json;
import io.countersign.service.internal.storage.Storage;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/** Stores the calls that became requests to the ring, before they are sent. */
final class Tickets {
  /** A ticket outlives its request by this time, so that a late poll learns the outcome. */
  private static final Duration KEPT = Duration.ofDays(1);

  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);
  private static final int SHARDS = 16;

  /**
   * A call and its request.
   *
   * @param call a hash of all that a retry repeats
   * @param header the encoded header of the JWS; empty for an unmanaged signature
   * @param attached true if a payload is stored
   */
  record Ticket(
      String call,
      Requester.Request request,
      String server,
      String caller,
      String from,
      String to,
      String type,
      String key,
      String mechanism,
      String digest,
      String header,
      boolean attached) {
    String id() {
      return request.id();
    }
  }

  private final Storage rows;
  private final Clock clock;
  private Instant swept = Instant.EPOCH;

  Tickets(Storage rows, Clock clock) {
    this.rows = rows;
    this.clock = clock;
  }

  Optional<Ticket> withId(String id) {
    return id.matches("[0-9a-f]{64}")
        ? rows.get("ticket/" + id).map(Tickets::read)
        : Optional.empty();
  }

  /**
   * Returns the ticket of an earlier, equal call while its request is valid, or stores this one.
   */
  synchronized Ticket admit(Ticket fresh, byte[] payload) {
    sweep();
    Optional<Storage.Row> last = rows.get("call/" + fresh.call());
    Optional<Ticket> earlier =
        last.flatMap(row -> withId(row.value().hex()))
            .filter(ticket -> ticket.request().notAfter() > clock.instant().getEpochSecond());
    if (earlier.isPresent()) {
      return earlier.get();
    }
    // The hash of a call includes this server's name, so no other server adds these rows.
    rows.put("ticket/" + fresh.id(), 0, Json.write(fresh));
    if (fresh.attached()) {
      rows.put("payload/" + fresh.id(), 0, payload);
    }
    rows.put(
        "call/" + fresh.call(),
        last.map(Storage.Row::version).orElse(0L),
        HexFormat.of().parseHex(fresh.id()));
    return fresh;
  }

  byte[] payload(Ticket ticket) {
    return ticket.attached()
        ? rows.get("payload/" + ticket.id()).orElseThrow().value().toByteArray()
        : new byte[0];
  }

  /** Lets the same call make a new request. */
  synchronized void close(Ticket ticket) {
    rows.get("call/" + ticket.call())
        .filter(row -> row.value().hex().equals(ticket.id()))
        .ifPresent(this::delete);
    rows.get("payload/" + ticket.id()).ifPresent(this::delete);
  }

  /** Removes old tickets from one shard for each interval that has passed. */
  private void sweep() {
    Instant now = clock.instant();
    long due =
        Math.min(SHARDS, Duration.between(swept, now).toSeconds() / SWEEP_INTERVAL.toSeconds());
    for (long i = 0; i < due; i++) {
      long shard = Math.floorMod(now.getEpochSecond() / SWEEP_INTERVAL.toSeconds() - i, SHARDS);
      for (Storage.Row row : rows.list("ticket/" + Long.toHexString(shard))) {
        Ticket ticket = read(row);
        if (ticket.request().notAfter() + KEPT.toSeconds() < now.getEpochSecond()) {
          close(ticket);
          delete(row);
        }
      }
      swept = now;
    }
  }

  private void delete(Storage.Row row) {
    rows.delete(row.name(), row.version());
  }

  private static Ticket read(Storage.Row row) {
    return Json.read("ticket", row.value().toByteArray(), Ticket.class);
  }
}
