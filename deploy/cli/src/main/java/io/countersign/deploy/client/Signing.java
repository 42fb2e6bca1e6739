package io.countersign.deploy.client;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks for one signature and waits for it. */
public final class Signing {
  private static final Duration POLL = Duration.ofSeconds(2);

  /** What machines approve is signed by then, and needs one question less. */
  private static final Duration AT_ONCE = Duration.ofSeconds(1);

  /** A coordinator that is restarting is back by then. */
  private static final Duration REACH = Duration.ofSeconds(15);

  /** Between two tries: the first pause, doubled up to the longest. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  private final ApiClient api;
  private final Requests requests;
  private final Clock clock;
  private final Consumer<RequestView> seen;
  private Duration pause = PAUSE;

  /**
   * @param seen is told each state of the request that is seen
   */
  public Signing(ApiClient api, Requests requests, Clock clock, Consumer<RequestView> seen) {
    this.api = api;
    this.requests = requests;
    this.clock = clock;
    this.seen = seen;
  }

  /**
   * Hands the request in and waits. What cannot be reached is asked again until the wait is over. A
   * request that is signed stays remembered until {@link Requests#ended}: who has put the signature
   * where it belongs calls that, so that a full disk costs nobody a second yes.
   *
   * @throws ApiException if it was not accepted, or nothing was heard of it in all that time
   */
  public SigningOutcome run(Requests.Wish wish, Duration wait)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(wait);
    Instant reached = clock.instant().plus(REACH.compareTo(wait) < 0 ? REACH : wait);
    SignedRequest request = requests.of(wish);
    String form = request.request().form();
    Octets content = form.equals("content") ? wish.document().content().orElse(null) : null;
    Duration first = wait.compareTo(AT_ONCE) < 0 ? Duration.ZERO : AT_ONCE;
    RequestView view = await(submit(request, content, first, reached), deadline);
    if (view.over()) {
      return ended(wish, view);
    }
    return view.canSucceed()
        ? new SigningOutcome.Pending(view)
        : new SigningOutcome.CannotSucceed(view);
  }

  /**
   * Follows an accepted request until it ends or the wait is over.
   *
   * @return its last known state; a signature in it is not verified
   */
  public RequestView await(RequestView accepted, Duration wait) throws InterruptedException {
    return await(accepted, clock.instant().plus(wait));
  }

  private RequestView await(RequestView accepted, Instant deadline) throws InterruptedException {
    RequestView view = accepted;
    while (true) {
      seen.accept(view);
      Duration left = Duration.between(clock.instant(), deadline);
      if (view.over() || left.isNegative() || left.isZero()) {
        return view;
      }
      Duration poll = left.compareTo(POLL) < 0 ? Duration.ofSeconds(1) : POLL;
      view = show(view, poll, deadline);
    }
  }

  private SigningOutcome ended(Requests.Wish wish, RequestView view) throws IOException {
    if (!view.state().equals(RequestView.SIGNED)) {
      requests.ended(wish);
      return new SigningOutcome.Refused(view);
    }
    Octets signature = ApiClient.signature(view);
    boolean good =
        SignatureVerifier.verify(
            wish.key().modulus(),
            wish.key().publicExponent(),
            wish.algorithm(),
            wish.document().digest(wish.algorithm()),
            signature);
    if (!good) {
      return new SigningOutcome.NotASignature(view);
    }
    return new SigningOutcome.Signed(view, signature);
  }

  private RequestView submit(
      SignedRequest request, @Nullable Octets content, Duration wait, Instant deadline)
      throws InterruptedException {
    return reach(() -> api.submit(request.jws().text(), content, wait), deadline);
  }

  private interface Question<T> {
    T ask() throws InterruptedException;
  }

  /** Asks again while nobody can answer, until the time is over. */
  private <T> T reach(Question<T> question, Instant deadline) throws InterruptedException {
    while (true) {
      try {
        T answer = question.ask();
        pause = PAUSE;
        return answer;
      } catch (ApiException e) {
        pauseOrThrow(e, deadline);
      }
    }
  }

  private RequestView show(RequestView last, Duration wait, Instant deadline)
      throws InterruptedException {
    try {
      RequestView view = api.show(last.id(), wait);
      pause = PAUSE;
      return view;
    } catch (ApiException e) {
      if (!e.transientFailure()) {
        throw e;
      }
      if (clock.instant().isBefore(deadline)) {
        rest();
      }
      return last;
    }
  }

  private void pauseOrThrow(ApiException failure, Instant deadline) throws InterruptedException {
    if (!failure.transientFailure() || !clock.instant().plus(pause).isBefore(deadline)) {
      throw failure;
    }
    rest();
  }

  private void rest() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(pause.toMillis());
    Duration doubled = pause.multipliedBy(2);
    pause = doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE;
  }
}
