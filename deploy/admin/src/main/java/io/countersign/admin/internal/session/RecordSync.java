package io.countersign.admin.internal.session;

import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Updates a requester's copy of the configuration records from the coordinator. Each record is
 * checked against the admin key, so the coordinator need not be trusted.
 */
public final class RecordSync {
  private RecordSync() {}

  /**
   * Stores and applies the records that the coordinator has and this terminal has not.
   *
   * @throws IOException if one cannot be stored
   */
  public static void fetch(Session session) throws IOException, InterruptedException {
    ApiClient api = session.api();
    for (Optional<Ring.Next> next = next(session, api);
        next.isPresent();
        next = next(session, api)) {
      session.keys().records().keep(next.get());
      session.ring().take(next.get());
    }
    session.followRecord();
  }

  /**
   * As {@link #fetch}, before a command that judges a request by the ring's record. A record that
   * cannot be stored still counts for this command, and an unreachable coordinator is left for the
   * command itself to report or wait for.
   */
  public static void refresh(Session session) throws InterruptedException {
    ApiClient api = new ApiClient(session.api().connections().optional());
    try {
      for (Optional<Ring.Next> next = next(session, api);
          next.isPresent();
          next = next(session, api)) {
        keepIfPossible(session, next.get());
        session.ring().take(next.get());
      }
    } catch (ApiException e) {
      if (!e.transientFailure()) {
        throw e;
      }
    }
    session.followRecord();
    session.warnOfAddresses();
  }

  private static Optional<Ring.Next> next(Session session, ApiClient api)
      throws InterruptedException {
    Ring ring = session.ring();
    long wanted = ring.sequence() + 1;
    Optional<String> text = api.record(wanted);
    // The connection fetches records by itself when the coordinator has a new certificate.
    return ring.sequence() >= wanted ? next(session, api) : text.map(ring::next);
  }

  private static void keepIfPossible(Session session, Ring.Next next) {
    try {
      session.keys().records().keep(next);
    } catch (IOException e) {
      session
          .listener()
          .progress(
              "record %s of the ring cannot be stored and will be fetched again next time: %s"
                  .formatted(next.sequence(), Causes.of(e)));
    }
  }

  /** Returns the records from 0 to the requester's current one. The caller must verify them. */
  public static List<String> texts(Session session) throws IOException, InterruptedException {
    List<String> texts = new ArrayList<>();
    for (long sequence = 0; sequence <= session.ring().sequence(); sequence++) {
      Optional<String> stored = session.keys().records().text(sequence);
      (stored.isPresent() ? stored : session.api().record(sequence)).ifPresent(texts::add);
    }
    return texts;
  }
}
