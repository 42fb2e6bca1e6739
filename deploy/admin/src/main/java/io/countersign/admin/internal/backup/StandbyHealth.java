package io.countersign.admin.internal.backup;

import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The health of the hot standbys that this machine feeds or is. */
public final class StandbyHealth {
  private StandbyHealth() {}

  /** Returns a ring's diagnosis with a further part for each one that is not kept current. */
  public static Diagnosis addedTo(Diagnosis found, RingFolder folder) {
    List<Diagnosis> parts = new ArrayList<>(found.parts());
    try {
      for (CopyState copy : StandbyReport.failing(folder)) {
        parts.add(
            new Diagnosis(
                "hot standby of " + copy.party(),
                Verdict.AWAY,
                copy.reason().replaceAll("\\p{C}", "?"),
                List.of()));
      }
    } catch (IOException | EvidenceException e) {
      parts.add(
          new Diagnosis(
              "hot standbys", Verdict.WRONG, "cannot be checked: " + Causes.of(e), List.of()));
    }
    Verdict worst = Collections.max(parts.stream().map(Diagnosis::verdict).toList());
    return new Diagnosis(found.subject(), worst, found.text(), parts);
  }
}
