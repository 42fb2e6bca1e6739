package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import java.util.List;

/** The resharings that a configuration orders. */
final class Resharings {
  private Resharings() {}

  /** Returns a configuration as it will be once its resharings are done. */
  static Configuration done(Configuration content) {
    Configuration result = content;
    for (Custody.Reshare order : content.policy().custody().reshares()) {
      result = CustodyEffects.projected(result, order);
    }
    return result;
  }

  /** Returns the orders that a change adds. */
  static List<Custody.Reshare> added(Configuration before, Configuration after) {
    return after.policy().custody().reshares().stream()
        .filter(order -> !before.policy().custody().reshares().contains(order))
        .toList();
  }
}
