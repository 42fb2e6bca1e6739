package io.countersign.deploy.client;

import io.countersign.client.internal.RequestPoller;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks for one signature and waits for it. */
public final class Signing {

  private final Requests requests;
  private final Clock clock;
  private final RequestPoller<RequestView> poller;

  /**
   * @param seen receives each state of the request that polling finds
   */
  public Signing(ApiClient api, Requests requests, Clock clock, Consumer<RequestView> seen) {
    this.requests = requests;
    this.clock = clock;
    this.poller = new RequestPoller<>(new Calls(api), clock, seen);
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
    RequestView view = poller.run(requests.of(wish), wish.document().content(), wait);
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
    return poller.await(accepted, clock.instant().plus(wait));
  }

  private SigningOutcome ended(Requests.Wish wish, RequestView view) throws IOException {
    if (!view.state().equals(RequestView.SIGNED)) {
      requests.ended(wish);
      return new SigningOutcome.Refused(view);
    }
    Octets signature = ApiClient.signature(view);
    if (!Requests.spec(wish).isSignedBy(signature)) {
      return new SigningOutcome.NotASignature(view);
    }
    return new SigningOutcome.Signed(view, signature);
  }

  private record Calls(ApiClient api) implements RequestPoller.Api<RequestView> {
    @Override
    public RequestView submit(String signedRequest, @Nullable Octets content, Duration wait)
        throws InterruptedException {
      return api.submit(signedRequest, content, wait);
    }

    @Override
    public RequestView refresh(RequestView status, Duration wait) throws InterruptedException {
      return api.show(status.id(), wait);
    }

    @Override
    public boolean hasEnded(RequestView status) {
      return status.over();
    }

    @Override
    public boolean isTransient(RuntimeException failure) {
      return failure instanceof ApiException e && e.transientFailure();
    }
  }
}
