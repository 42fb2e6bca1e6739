package io.countersign.client.internal;

import io.countersign.client.ClientException;

/** Refusals that the client foresees, in the form that a coordinator gives them. */
public final class Refusals {
  static final int STATUS = 422;

  private Refusals() {}

  public static ClientException of(String detail) {
    return new ClientException("refused", STATUS, detail);
  }
}
