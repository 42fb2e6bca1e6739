package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Submits signed requests and follows them. Every call is idempotent. */
public final class Submitter {
  private static final int NOT_FOUND = 404;
  static final Duration ENTRY_HELD = Duration.ofSeconds(10);

  /** An approved batch needs no people, so each entry gets at least this long. */
  static final Duration ENTRY_WAIT = Duration.ofSeconds(15);

  private final Coordinators coordinators;
  private final PendingRequests pending;
  private final Clock clock;
  private final Conditions conditions;
  private final Map<String, Object> fieldsOfRun;

  public Submitter(Coordinators coordinators, PendingRequests pending, Clock clock) {
    this(coordinators, pending, clock, new Conditions(), Map.of());
  }

  /**
   * @param fieldsOfRun further fields of each submission that {@link #run} makes
   */
  Submitter(
      Coordinators coordinators,
      PendingRequests pending,
      Clock clock,
      Conditions conditions,
      Map<String, Object> fieldsOfRun) {
    this.conditions = conditions;
    this.fieldsOfRun = fieldsOfRun;
    this.pending = pending;
    this.coordinators = coordinators;
    this.clock = clock;
  }

  /**
   * Submits a request, or resumes it, and returns its state when it ends or the wait is over.
   *
   * @param grant the id of a grant, a prefix of it, or {@link Grants#ANY}. What is sent is then a
   *     copy of the request that names the grant, and has another id
   * @param seen receives each state that polling finds
   */
  public Answer run(
      SignedRequest request,
      Optional<Octets> content,
      Optional<String> grant,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    if (grant.isEmpty()) {
      return send(request, content, fieldsOfRun, coordinators.allow(wait), seen);
    }
    // A grant needs no people, so each use has the time of a batch's entry, also after the wait.
    Duration least = Collections.min(List.of(wait, ENTRY_WAIT));
    return runUnder(
        grant.get(),
        request,
        content,
        Collections.max(List.of(coordinators.allow(wait), least)),
        seen);
  }

  private Answer runUnder(
      String grant,
      SignedRequest request,
      Optional<Octets> content,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    Grants.Listing last = conditions.grants();
    if (last != null && last.tag() != null) {
      Optional<Grants.Listed> again = last.chooseAgain(grant, request.request(), clock.instant());
      try {
        if (again.isPresent()) {
          return sendUse(again.get(), request, content, Map.of("ifGrants", last.tag()), wait, seen);
        }
      } catch (ClientException e) {
        if (!e.code().equals("outdated-grants")) {
          throw e;
        }
      }
    }
    Grants.Listed chosen =
        new RequestPoller<>(new Calls(coordinators, Map.of()), clock, seen)
            .prepare(
                () ->
                    Grants.choose(
                        coordinators,
                        grant,
                        request.request(),
                        clock.instant(),
                        conditions::remember),
                wait);
    return sendUse(chosen, request, content, Map.of(), wait, seen);
  }

  private Answer sendUse(
      Grants.Listed grant,
      SignedRequest request,
      Optional<Octets> content,
      Map<String, Object> condition,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    Map<String, Object> fields = new HashMap<>(fieldsOfRun);
    fields.putAll(condition);
    fields.put("mandate", grant.id());
    return send(pending.sign(Grants.use(grant, request.request())), content, fields, wait, seen);
  }

  /** As {@link #run}, with further fields of the submission. */
  Answer send(
      SignedRequest request,
      Optional<Octets> content,
      Map<String, Object> fields,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException {
    return new RequestPoller<>(new Calls(coordinators, fields), clock, seen)
        .run(request, content, wait);
  }

  /** As {@link #run}, for a request that nobody watches, so that one call usually does. */
  public Answer runUnwatched(SignedRequest request, Optional<Octets> content, Duration wait)
      throws InterruptedException {
    return new RequestPoller<>(new Calls(coordinators, Map.of()), clock, seen -> {})
        .run(request, content, wait, ENTRY_HELD);
  }

  /** Submits a request and returns at once. The wait only bounds the tries to reach the ring. */
  Answer offer(SignedRequest request, Octets content, Duration wait) throws InterruptedException {
    Calls calls = new Calls(coordinators, Map.of());
    return new RequestPoller<>(calls, clock, seen -> {})
        .prepare(() -> calls.submit(request.jws().text(), content, Duration.ZERO), wait);
  }

  /** Follows an accepted batch until it is approved or has ended, or the wait is over. */
  Answer awaitApproval(Answer accepted, Duration wait, Consumer<Answer> seen)
      throws InterruptedException {
    return new RequestPoller<>(new Calls(coordinators, Map.of()), clock, seen)
        .await(accepted, clock.instant().plus(wait));
  }

  /** Submits an entry of an approved batch. Nobody watches it, so one call usually does. */
  Answer sendEntry(
      SignedRequest use, Optional<Octets> content, String batch, int slot, Duration wait)
      throws InterruptedException {
    Calls calls = new Calls(coordinators, Map.of("mandate", batch, "slot", slot));
    return new RequestPoller<>(calls, clock, seen -> {}).run(use, content, wait, ENTRY_HELD);
  }

  /** Returns the state of an accepted request when it ends or the wait is over. */
  public Answer await(String id, Duration wait) throws InterruptedException {
    Instant deadline = clock.instant().plus(wait);
    RequestPoller<Answer> poller =
        new RequestPoller<>(new Calls(coordinators, Map.of()), clock, seen -> {});
    return poller.await(
        poller.prepare(() -> Answer.of(coordinators.get(path(id), Duration.ZERO)), wait), deadline);
  }

  /**
   * Follows an accepted request until it ends or the wait is over. Approval alone does not end it.
   */
  public Answer follow(Answer accepted, Duration wait, Consumer<Answer> seen)
      throws InterruptedException {
    Calls calls = new Calls(coordinators, Map.of(), /* untilApproved= */ false);
    return new RequestPoller<>(calls, clock, seen)
        .await(accepted, clock.instant().plus(coordinators.allow(wait)));
  }

  PendingRequests pending() {
    return pending;
  }

  public Answer cancel(String id) throws InterruptedException {
    return Answer.of(coordinators.post(path(id) + "/cancel", Duration.ZERO, Map.of()));
  }

  /** Returns a request's state, unless the coordinator has no such request of this requester. */
  Optional<Answer> find(String id) throws InterruptedException {
    try {
      return Optional.of(await(id, Duration.ZERO));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns true if a stored request was refused or cancelled, or has failed or expired. */
  boolean hasFailed(PendingFile stored) throws InterruptedException {
    return find(stored.id())
        .map(Answer::hasFailed)
        .orElseGet(() ->
            SignedRequest.again(stored.request()).notAfter() < clock.instant().getEpochSecond());
  }

  /** Returns true for a batch or grant that can be used. */
  public static boolean isApproved(Answer answer) {
    return answer.status().state().equals("approved");
  }

  private static String path(String id) {
    if (!id.matches("[0-9a-f]{64}")) {
      throw new IllegalArgumentException("a request id has 64 lower-case hexadecimal digits");
    }
    return "/v1/requests/" + id;
  }

  private record Calls(Coordinators coordinators, Map<String, Object> fields, boolean untilApproved)
      implements RequestPoller.Api<Answer> {
    Calls(Coordinators coordinators, Map<String, Object> fields) {
      this(coordinators, fields, /* untilApproved= */ true);
    }

    @Override
    public Answer submit(String signedRequest, @Nullable Octets content, Duration wait)
        throws InterruptedException {
      return Answer.of(coordinators.submit(signedRequest, content, fields, wait));
    }

    @Override
    public Answer refresh(Answer answer, Duration wait) throws InterruptedException {
      return Answer.of(coordinators.get(path(answer.status().id()), wait));
    }

    @Override
    public boolean hasEnded(Answer answer) {
      return answer.status().hasEnded() || (untilApproved && isApproved(answer));
    }

    @Override
    public boolean isTransient(RuntimeException failure) {
      return failure instanceof ClientException e && e.transientFailure();
    }

    @Override
    public boolean hasGivenUp() {
      return coordinators.patience().filter(Patience::hasGivenUp).isPresent();
    }
  }
}
