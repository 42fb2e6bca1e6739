package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.util.List;

/**
 * Fuzzes the container of a release's evidence. {@link EvidenceBundles} covers the checks of an
 * entry.
 */
final class ReleaseEvidenceFiles implements Entry {
  @Override
  public Form form() {
    return Form.LINES;
  }

  @Override
  public List<byte[]> samples() {
    EvidenceFile file =
        TestEvidence.of(Scene.MEMORY, Scene.REQUEST, Scene.NOW).withRecords(List.of("a.b.c"));
    ReleaseEvidence release = new ReleaseEvidence();
    for (int slot = 0; slot < 2; slot++) {
      release.put(
          slot + "/a.sig",
          SplitEvidence.of(file.under(new Use("d.e.f", Octets.ofHex("7b7d"), slot))));
    }
    return List.of(release.octets());
  }

  @Override
  public boolean take(byte[] octets) {
    try {
      ReleaseEvidence release = ReleaseEvidence.parse(octets);
      for (String path : release.paths()) {
        EvidenceFile whole = release.get(path).whole();
        if (!SplitEvidence.of(whole).equals(release.get(path))) {
          throw new AssertionError("extraction changes the entry " + path);
        }
      }
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
