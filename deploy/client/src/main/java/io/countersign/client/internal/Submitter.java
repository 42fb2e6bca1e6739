package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Submits signed requests and follows them. Every call is idempotent. */
public final class Submitter {
  private final Coordinators coordinators;
  private final Clock clock;

  public Submitter(Coordinators coordinators, Clock clock) {
    this.coordinators = coordinators;
    this.clock = clock;
  }

  /**
   * Submits a request, or resumes it, and returns its state when it ends or the wait is over.
   *
   * @param grant the id of the grant that the request uses
   * @param seen receives each state that polling finds
   */
  public Answer run(
      SignedRequest request,
      Optional<Octets> content,
      Optional<String> grant,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    if (grant.isPresent()) {
      throw new IllegalArgumentException("this client cannot use grants");
    }
    return new RequestPoller<>(new Calls(coordinators), clock, seen).run(request, content, wait);
  }

  /** Returns the state of an accepted request when it ends or the wait is over. */
  public Answer await(String id, Duration wait) throws InterruptedException {
    Instant deadline = clock.instant().plus(wait);
    return new RequestPoller<>(new Calls(coordinators), clock, seen -> {})
        .await(Answer.of(coordinators.get(path(id), Duration.ZERO)), deadline);
  }

  public Answer cancel(String id) throws InterruptedException {
    return Answer.of(coordinators.post(path(id) + "/cancel", Duration.ZERO, Map.of()));
  }

  private static String path(String id) {
    if (!id.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException("a request id has 64 lower-case hexadecimal digits");
    }
    return "/v1/requests/" + id;
  }

  private record Calls(Coordinators coordinators) implements RequestPoller.Api<Answer> {
    @Override
    public Answer submit(String signedRequest, @Nullable Octets content, Duration wait)
        throws InterruptedException {
      return Answer.of(coordinators.submit(signedRequest, content, List.of(), wait));
    }

    @Override
    public Answer refresh(Answer answer, Duration wait) throws InterruptedException {
      return Answer.of(coordinators.get(path(answer.status().id()), wait));
    }

    @Override
    public boolean hasEnded(Answer answer) {
      return answer.status().hasEnded();
    }

    @Override
    public boolean isTransient(RuntimeException failure) {
      return failure instanceof ClientException e && e.transientFailure();
    }
  }
}
