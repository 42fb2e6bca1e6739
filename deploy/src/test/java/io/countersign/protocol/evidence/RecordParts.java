package io.countersign.protocol.evidence;

import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** The fuzz target for a first record of version 3. */
public final class RecordParts {
  private RecordParts() {}

  /** The sample has no keys, which are slow to check, and is refused once it is read. */
  public static Part first() {
    RingRecord all = new RingForge(Scene.MEMORY).withKeys(keys -> List.of());
    Configuration content = new Configuration(all, People.RING.policy());
    return Part.json(
            payload -> {
              String text =
                  Scene.unsigned(
                      "RS256", RingRecord.TYPE, Ring.serial(Scene.RING.swa().publicKey()), payload);
              Part.refusedBy(
                  EvidenceException.class, () -> Ring.pinned(text, Octets.of(payload).sha256()));
            },
            FirstRecordV3.of(content))
        .refusing(CheckFailed.class);
  }
}
