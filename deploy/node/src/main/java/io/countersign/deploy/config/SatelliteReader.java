package io.countersign.deploy.config;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.guard.SatelliteOperators;
import java.util.List;

/** Reads what configurations say of satellites (M28). */
final class SatelliteReader {
  private SatelliteReader() {}

  /** Of a satellite: who may switch. */
  static NodeConfig.SatellitePart part(Fields fields, Problems problems) {
    List<String> names = fields.texts("operators");
    int needed = fields.has("operators-needed") ? fields.number("operators-needed") : 1;
    fields.close();
    try {
      return new NodeConfig.SatellitePart(new SatelliteOperators(names, needed));
    } catch (IllegalArgumentException | EvidenceException e) {
      problems.add("satellite: " + e.getMessage());
      return new NodeConfig.SatellitePart(new SatelliteOperators(List.of("none"), 1));
    }
  }
}
