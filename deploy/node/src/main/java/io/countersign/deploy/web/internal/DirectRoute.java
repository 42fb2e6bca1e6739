package io.countersign.deploy.web.internal;

import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.concurrent.CompletionStage;

/**
 * A route that is too busy for a thread per call, or that streams. It sets its own limits, and must
 * not be reachable with credentials that a browser sends by itself.
 */
public interface DirectRoute {
  boolean takes(Request request);

  /** Must not block. */
  CompletionStage<Reply> answer(Request request);
}
