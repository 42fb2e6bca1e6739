package io.countersign.service.internal.assessment;

import java.util.Locale;

/** The stages of a service's life cycle. */
public enum State {
  /** It holds no key. Every start begins here. */
  SEALED,
  /** It waits for the ring to unwrap its root key. */
  UNSEALING,
  RUNNING,
  /** It takes no new calls from applications, and finishes the running ones. */
  QUIESCING,
  /** It holds its keys and serves operators, but refuses applications. */
  STOPPED;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean isUnsealed() {
    return this != SEALED && this != UNSEALING;
  }
}
