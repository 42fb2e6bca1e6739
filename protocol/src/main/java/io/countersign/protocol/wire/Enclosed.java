package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;

/** Carries a message whose type is internal, so that a release does not freeze it as API. */
record Enclosed(String type, Octets payload) implements DeviceProtocol {
  /** Returns true for a pause or its end, which are served first, as a veto is. */
  boolean changesPause() {
    return type.equals("Hold") || type.equals("End");
  }

  /** Returns true for the regular question about pauses, which is treated as a probe. */
  boolean asksForPauses() {
    return type.equals("AskPauses");
  }
}
