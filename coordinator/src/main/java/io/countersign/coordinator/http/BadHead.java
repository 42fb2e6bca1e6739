package io.countersign.coordinator.http;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;
import io.countersign.protocol.evidence.Name;

/**
 * Answers unparseable HTTP with a problem document, like any other error. Akka HTTP instantiates
 * this class by name.
 */
public final class BadHead extends ParsingErrorHandler {
  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    return Problem.unreadable(status.intValue(), Name.printable(error.summary())).response();
  }
}
