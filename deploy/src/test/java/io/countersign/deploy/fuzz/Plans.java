package io.countersign.deploy.fuzz;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanV2;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.util.List;

/** Fuzzes ceremony plans as the ceremony's relay distributes them. */
final class Plans implements Entry {
  @Override
  public Form form() {
    return Form.JSON;
  }

  static Plan good(String example) {
    return RingFileReader.read(ExampleFiles.of(example), "00".repeat(16), Scene.NOW);
  }

  @Override
  public List<byte[]> samples() {
    return List.of(good("machines.conf").octets(), good("leased.conf").octets());
  }

  /** Re-encodes the mutated input canonically before parsing it. */
  @Override
  public boolean take(byte[] octets) {
    try {
      Plan.read(Json.write(Json.read("ceremony:plan", octets, PlanV2.class)));
      return true;
    } catch (EvidenceException refused) {
      return false;
    }
  }
}
