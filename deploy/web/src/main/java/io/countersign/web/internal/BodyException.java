package io.countersign.web.internal;

import java.io.IOException;

/** Thrown if the {@link Body} of an HTTP request is too large, too slow, malformed or cut off. */
public final class BodyException extends IOException {
  private static final long serialVersionUID = 1L;

  /** The causes, each of which has an HTTP status of its own. */
  public enum Reason {
    TOO_LARGE,
    TOO_SLOW,
    /**
     * Its chunks or trailer are malformed or over their limits, or the caller has ended it early.
     */
    BROKEN,
    /** It could not be read for a cause other than the caller, as when the listener closes. */
    CUT_OFF
  }

  private final Reason reason;

  public BodyException(Reason reason) {
    super(reason.name());
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
