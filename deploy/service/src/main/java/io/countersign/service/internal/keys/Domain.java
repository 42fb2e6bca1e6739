package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Enc;

/** A set of services with one root key. Both fields are bound into every row and wrapped key. */
public record Domain(String name, boolean live) {
  /** Starts the associated data or the derivation input for one purpose in this domain. */
  Enc context(String purpose) {
    return new Enc().text("countersign/service/" + purpose).text(name).text(live ? "live" : "test");
  }
}
