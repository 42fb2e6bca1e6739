package io.countersign.deploy.client;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.Submitter;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Asks for one signature and waits for it.
 *
 * @deprecated use {@link io.countersign.client.CountersignClient}
 */
@Deprecated
public final class Signing {

  private final Submitter submitter;
  private final Consumer<Answer> seen;

  /**
   * @param seen receives each state of the request that polling finds
   */
  public Signing(ApiClient api, Requests requests, Clock clock, Consumer<RequestView> seen) {
    this.submitter = api.submitter(requests.pending(), clock);
    this.seen = answer -> seen.accept(view(answer));
  }

  /**
   * Submits the request and waits, retrying while the coordinator is unreachable. A signed request
   * stays stored until the caller, having saved the signature, calls {@link Requests#ended}. A full
   * disk therefore never makes approvers approve twice.
   *
   * @throws ApiException if the request was rejected, or no coordinator could be reached
   */
  public SigningOutcome run(Requests.Wish wish, Duration wait)
      throws IOException, InterruptedException {
    Reply reply;
    try {
      reply = SigningOperation.of(submitter, Requests.spec(wish)).ask(wait, seen);
    } catch (ClientException e) {
      throw ApiException.of(e);
    }
    RequestView view = view(reply.answer());
    return switch (reply.outcome()) {
      case DONE -> new SigningOutcome.Signed(view, reply.signature());
      case PENDING -> new SigningOutcome.Pending(view);
      case CANNOT_SUCCEED -> new SigningOutcome.CannotSucceed(view);
      case REFUSED -> new SigningOutcome.Refused(view);
      case WRONG_SIGNATURE -> new SigningOutcome.NotASignature(view);
    };
  }

  /**
   * Follows an accepted request until it ends or the wait is over.
   *
   * @return its last known state; a signature in it is not verified
   */
  public RequestView await(RequestView accepted, Duration wait) throws InterruptedException {
    return view(
        ApiClient.translating(() -> submitter.follow(Answer.of(Json.write(accepted)), wait, seen)));
  }

  private static RequestView view(Answer answer) {
    return Json.readIgnoringUnknown("api", answer.json().toByteArray(), RequestView.class);
  }
}
