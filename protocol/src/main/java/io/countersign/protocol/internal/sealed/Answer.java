package io.countersign.protocol.internal.sealed;

import io.countersign.protocol.thresholdrsa.Octets;

/** The content of the answer to a sealed call: an HTTP status, a media type and a body. */
public record Answer(int status, String contentType, Octets body) {
  /** Returns an answer with a JSON body. */
  public static Answer json(int status, byte[] json) {
    return new Answer(status, "application/json", Octets.of(json));
  }

  @Override
  public String toString() {
    return "Answer[" + status + ", redacted]";
  }
}
