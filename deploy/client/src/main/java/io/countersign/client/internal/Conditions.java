package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's state for conditional submissions ({@code ifRecord}, {@code ifGrants}): the
 * coordinator's support for them, and the last list of grants. A condition saves a call before each
 * signature, and the coordinator checks it each time. Thread-safe.
 */
final class Conditions {
  /** A coordinator that reads records of this version takes conditions. */
  private static final int READERS = 5;

  private static final Duration UNTIL_UPGRADE = Duration.ofMinutes(10);

  private final Coordinators coordinators;
  private volatile boolean taken;
  private volatile Deadline nextQuestion = Deadline.after(Duration.ZERO);
  private volatile Grants.@Nullable Listing grants;

  private record Announced(int coordinator) {}

  Conditions(Coordinators coordinators) {
    this.coordinators = coordinators;
  }

  /** Tells whether the coordinator takes conditions. An older one would log each as bad input. */
  boolean areTaken(int recordVersion) throws InterruptedException {
    if (recordVersion >= READERS) {
      return true;
    }
    if (!taken && nextQuestion.hasPassed()) {
      nextQuestion = Deadline.after(UNTIL_UPGRADE);
      try {
        byte[] body = coordinators.get("/v1/formats", Duration.ZERO);
        taken = Json.readIgnoringUnknown("api", body, Announced.class).coordinator() >= READERS;
      } catch (ClientException leftToTheSubmission) {
        return false;
      }
    }
    return taken;
  }

  Grants.@Nullable Listing grants() {
    return grants;
  }

  void remember(Grants.Listing listing) {
    grants = listing;
  }

  /**
   * Tells whether to submit again without a condition: it does not hold, or an older coordinator
   * has taken over, which then gets no more of them.
   */
  boolean failed(String code, ClientException failure) {
    if (failure.code().equals("bad-request")) {
      taken = false;
      grants = null;
      return true;
    }
    return failure.code().equals(code);
  }
}
