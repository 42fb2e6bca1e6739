package io.countersign.coordinator.http;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;
import io.countersign.coordinator.http.internal.routes.ApiServer;

/**
 * Answers unparseable HTTP with a problem document, for a program that runs an Akka HTTP server of
 * its own. Akka HTTP instantiates this class by name.
 */
public final class BadHead extends ParsingErrorHandler {
  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    return AkkaMessages.toAkka(ApiServer.unreadable(status.intValue(), error.summary()));
  }
}
