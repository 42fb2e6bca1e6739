package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.KnownRingCheck;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes evidence files as {@code verify} and {@code combine} read them. Only one sample includes
 * the configuration record, which is slow to check; the others use a ring that was checked
 * beforehand.
 */
final class EvidenceBundles implements Entry {
  private static final int WITHOUT_RECORDS = 50;

  private final List<EvidenceFile> good =
      List.of(
          TestEvidence.of(Scene.MEMORY, Scene.REQUEST, Scene.NOW),
          TestEvidence.of(Scene.MEMORY, Scene.request("serial"), Scene.NOW));

  @Override
  public Form form() {
    return Form.JSON;
  }

  @Override
  public List<byte[]> samples() {
    List<byte[]> samples = new ArrayList<>();
    samples.add(good.get(0).octets());
    for (int i = 0; i < WITHOUT_RECORDS; i++) {
      samples.add(good.get(i % good.size()).withRecords(List.of()).octets());
    }
    return samples;
  }

  @Override
  public boolean take(byte[] octets) {
    try {
      byte[] spelled = Json.write(Json.read("evidence", octets, EvidenceFile.class));
      byte[] line = Arrays.copyOf(spelled, spelled.length + 1);
      line[spelled.length] = '\n';
      EvidenceFile file = EvidenceFile.parse(line);
      Subject document = TestEvidence.subject(Scene.DOCUMENT);
      if (file.records().isEmpty()) {
        KnownRingCheck.combine(file, Scene.RING, document);
      } else {
        EvidenceCheck.combine(file, Scene.MEMORY.pin(), document);
      }
      return true;
    } catch (EvidenceException | CheckFailed refused) {
      return false;
    }
  }
}
