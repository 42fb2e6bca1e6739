package io.countersign.deploy.web.internal;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.Materializer;
import java.net.InetAddress;
import java.util.concurrent.CompletionStage;

/**
 * A route that is too busy for a thread per call, or that streams. It sets its own limits, and must
 * not be reachable with credentials that a browser sends by itself.
 */
public interface DirectRoute {
  boolean takes(HttpRequest request);

  /** Must not block. It consumes or discards the request's body. */
  CompletionStage<HttpResponse> answer(
      HttpRequest request, InetAddress caller, Materializer streams);
}
