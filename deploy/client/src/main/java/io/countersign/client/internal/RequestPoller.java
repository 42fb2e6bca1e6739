package io.countersign.client.internal;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits a request and polls it until it ends or the wait is over, retrying transient failures
 * with exponential backoff. Not safe for concurrent use.
 *
 * @param <V> the type of the request's status
 */
public final class RequestPoller<V> {
  private static final Duration POLL = Duration.ofSeconds(2);

  /** An automatically approved request is signed within this time, which saves a poll. */
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  private final Api<V> api;
  private final Clock clock;
  private final Consumer<V> listener;
  private Duration pause = FIRST_PAUSE;

  /** The calls that the poller needs. */
  public interface Api<V> {
    V submit(String signedRequest, @Nullable Octets content, Duration wait)
        throws InterruptedException;

    V refresh(V status, Duration wait) throws InterruptedException;

    boolean hasEnded(V status);

    boolean isTransient(RuntimeException failure);

    /** Returns true if further calls would fail at once. */
    default boolean hasGivenUp() {
      return false;
    }
  }

  @FunctionalInterface
  interface Call<T> {
    T make() throws InterruptedException;
  }

  /** Creates a poller that passes each status it sees to the listener. */
  public RequestPoller(Api<V> api, Clock clock, Consumer<V> listener) {
    this.api = api;
    this.clock = clock;
    this.listener = listener;
  }

  /** Submits the request, and returns its last known status. A signature in it is unverified. */
  public V run(SignedRequest request, Optional<Octets> document, Duration wait)
      throws InterruptedException {
    return run(request, document, wait, FIRST_WAIT);
  }

  /** As {@link #run}, where the coordinator may hold its first answer for this long. */
  V run(SignedRequest request, Optional<Octets> document, Duration wait, Duration held)
      throws InterruptedException {
    Instant deadline = clock.instant().plus(wait);
    Octets content =
        request.request().form().equals(SigningRequest.FORM_CONTENT) ? document.orElse(null) : null;
    Duration firstWait = wait.compareTo(held) < 0 ? Duration.ZERO : held;
    return await(
        retry(() -> api.submit(request.jws().text(), content, firstWait), deadline), deadline);
  }

  /** Makes a call, and repeats it until it is answered or the wait is over. */
  <T> T prepare(Call<T> call, Duration wait) throws InterruptedException {
    return retry(call, clock.instant().plus(wait));
  }

  /** Follows an accepted request, and returns its last known status. */
  public V await(V accepted, Instant deadline) throws InterruptedException {
    V status = accepted;
    while (true) {
      listener.accept(status);
      Duration left = Duration.between(clock.instant(), deadline);
      if (api.hasEnded(status) || left.isNegative() || left.isZero()) {
        return status;
      }
      try {
        status = api.refresh(status, left.compareTo(POLL) < 0 ? Duration.ofSeconds(1) : POLL);
        pause = FIRST_PAUSE;
      } catch (RuntimeException e) {
        if (!api.isTransient(e)) {
          throw e;
        }
        if (api.hasGivenUp()) {
          return status;
        }
        if (clock.instant().isBefore(deadline)) {
          backOff();
        }
      }
    }
  }

  private <T> T retry(Call<T> call, Instant deadline) throws InterruptedException {
    while (true) {
      try {
        T answer = call.make();
        pause = FIRST_PAUSE;
        return answer;
      } catch (RuntimeException e) {
        if (!api.isTransient(e)
            || api.hasGivenUp()
            || !clock.instant().plus(pause).isBefore(deadline)) {
          throw e;
        }
        backOff();
      }
    }
  }

  private void backOff() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(pause.toMillis());
    pause = min(pause.multipliedBy(2), LONGEST_PAUSE);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }
}
