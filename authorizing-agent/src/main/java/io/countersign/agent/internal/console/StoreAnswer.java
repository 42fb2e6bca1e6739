package io.countersign.agent.internal.console;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;

/** An answer of the key store, before it is sealed. */
public record StoreAnswer(int status, String contentType, Octets body) {
  static StoreAnswer json(int status, Object value) {
    return new StoreAnswer(status, "application/json", Octets.of(Json.write(value)));
  }

  @Override
  public String toString() {
    return "StoreAnswer[" + status + "]";
  }
}
