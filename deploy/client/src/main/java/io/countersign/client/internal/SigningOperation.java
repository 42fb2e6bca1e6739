package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.Outcome;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Submits one stored request, waits, verifies and delivers the result, and then forgets the
 * request. A feature supplies what to sign and what to do with the signature.
 *
 * <p>The request is forgotten only if it is refused, or after its result is delivered. In every
 * other case, including a crash, the same operation resumes it with its approvals (I6).
 */
public final class SigningOperation {
  private final StoredRequest stored;
  private final Submission submission;

  /** The step that sends or repeats the request, waits, and verifies the answer. */
  @FunctionalInterface
  public interface Submission {
    Reply send(Duration wait, Consumer<Answer> seen) throws IOException, InterruptedException;

    /** Returns a submission that leaves no request open when the wait ends. */
    default Submission orCancel(Cancellation cancellation) {
      return (wait, seen) -> {
        Reply reply = send(wait, seen);
        // The ring may sign just before it would cancel, and minisign then makes a second request.
        for (int round = 0; round < 2 && !reply.answer().status().hasEnded(); round++) {
          cancellation.cancel(reply.id());
          reply = send(Duration.ZERO, seen);
        }
        return reply;
      };
    }
  }

  /** The step that cancels a request, unless it has ended. */
  @FunctionalInterface
  public interface Cancellation {
    void cancel(String id) throws InterruptedException;
  }

  /** The step that makes a result safe, for example by writing it to a file. */
  @FunctionalInterface
  public interface Delivery {
    void deliver(Reply done) throws IOException, InterruptedException;
  }

  public SigningOperation(StoredRequest stored, Submission submission) {
    this.stored = stored;
    this.submission = submission;
  }

  /**
   * Finds or stores a request for one signature in the requester's directory. Nothing is sent yet.
   */
  public static SigningOperation of(
      Submitter submitter, PendingRequests.Spec spec, Optional<String> grant) throws IOException {
    return of(submitter, spec, submitter.pending().of(spec), grant);
  }

  static SigningOperation of(
      Submitter submitter,
      PendingRequests.Spec spec,
      SignedRequest request,
      Optional<String> grant) {
    return new SigningOperation(
        () -> submitter.pending().forget(spec),
        (wait, seen) ->
            Reply.verified(
                submitter.run(request, spec.content(), grant, wait, seen), spec::isSignedBy));
  }

  /** As the other overload, without a grant. */
  public static SigningOperation of(Submitter submitter, PendingRequests.Spec spec)
      throws IOException {
    return of(submitter, spec, Optional.empty());
  }

  /**
   * Asks and waits, and delivers the result if the request is done.
   *
   * @param seen receives each state that polling finds
   * @throws ClientException if the request was rejected, or no coordinator could be reached
   */
  public Reply run(Duration wait, Consumer<Answer> seen, Delivery delivery)
      throws IOException, InterruptedException {
    Reply reply = ask(wait, seen);
    if (reply.isDone()) {
      try {
        delivery.deliver(reply);
      } catch (IOException | RuntimeException e) {
        stored.keep(/* signed= */ true);
        throw e;
      }
      stored.forget();
    }
    return reply;
  }

  /** As the other overload, for a result that needs no delivery but to be returned. */
  public Reply run(Duration wait, Consumer<Answer> seen) throws IOException, InterruptedException {
    return run(wait, seen, done -> {});
  }

  /** Asks and waits only. A request that is done stays stored, until the caller forgets it. */
  public Reply ask(Duration wait, Consumer<Answer> seen) throws IOException, InterruptedException {
    Reply reply;
    AtomicBoolean accepted = new AtomicBoolean();
    try {
      reply = submission.send(wait, seen.andThen(answer -> accepted.set(true)));
    } catch (ClientException e) {
      if (!accepted.get()) {
        throw stored.rejected(e);
      }
      stored.keep(/* signed= */ false); // It may have approvals by now.
      throw e;
    }
    if (reply.outcome() == Outcome.REFUSED) {
      stored.forget();
    } else if (!reply.isDone()) {
      stored.keep(/* signed= */ false);
    }
    return reply;
  }
}
