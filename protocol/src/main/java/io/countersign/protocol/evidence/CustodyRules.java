package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.internal.AutomaticRecord;

/** The rules for a record's {@link Custody}. */
final class CustodyRules {
  private CustodyRules() {}

  static void checkFirst(RingView first) {
    Custody custody = first.policy.custody();
    require(custody.reshares().isEmpty(), "a new ring has no resharing");
  }

  static void check(RingView before, RingView next) {
    if (KeyEpochs.anyLater(before.record, next.record)) {
      AutomaticRecord.check(new Ring(before), next.configuration());
    }
  }
}
