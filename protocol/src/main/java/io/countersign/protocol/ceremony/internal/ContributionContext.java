package io.countersign.protocol.ceremony.internal;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;

/** The bytes that bind a device's contribution to one key of one ceremony. */
public final class ContributionContext {
  private ContributionContext() {}

  public static Octets of(String ceremony, String roster, String key) {
    return new Enc().text("countersign/frost-dkg").text(ceremony).text(roster).text(key).sha256();
  }
}
