package io.countersign.admin.internal.changes.key;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.io.IOException;
import java.util.List;

/** The deletion of a key, after which its devices destroy their shares. */
public final class KeyDeletion {
  private KeyDeletion() {}

  /** Returns false if machines alone have the quorums for a change of the ring. */
  public static boolean needsPerson(Ring ring) {
    Configuration content = ring.configuration();
    KeyRecord swa = content.key(RingRecord.SWA).orElseThrow();
    Roster roster = Roster.of(content);
    List<RingRecord.AgentEntry> machines =
        roster.able(RingRecord.SWA).stream()
            .filter(one -> content.policy().person(one.name()).isEmpty())
            .filter(one -> content.policy().delegations().role(one.name()).isEmpty())
            .toList();
    return roster.devices(swa).stream()
            .filter(device -> roster.at(device, machines) >= content.quorum(swa, device))
            .count()
        < swa.threshold();
  }

  public static ChangeResult apply(RingUpdater updater, String name)
      throws IOException, InterruptedException {
    if (!updater.mayLose(name)) {
      for (Ring.KeySet key : updater.ring().keys()) {
        if (key.name().equals(name)) {
          ValidCertificates.requireNone(updater.folder(), key);
        }
      }
    }
    return updater.apply(ring -> Changes.deleteKey(ring, name), "key " + name + " is deleted");
  }
}
