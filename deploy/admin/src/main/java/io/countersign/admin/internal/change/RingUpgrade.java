package io.countersign.admin.internal.change;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.io.IOException;

/** The change that moves a ring to the latest version of records, and does nothing else. */
public final class RingUpgrade {
  private RingUpgrade() {}

  public static ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    updater.requireVersion(Versions.RECORDS, "it upgrades the ring");
    Ring before = updater.ring().snapshot();
    updater.summarizeBy(diff -> diff.withVersion(before.formatVersion(), Versions.RECORDS));
    return updater.apply(RingChange::of, "the ring has all the protections of a new one");
  }
}
