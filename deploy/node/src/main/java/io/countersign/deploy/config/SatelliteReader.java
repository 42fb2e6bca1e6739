package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.guard.SatelliteOperators;
import java.util.List;

/** Reads the {@code satellite} block of a {@code node.conf}. */
final class SatelliteReader {
  private SatelliteReader() {}

  /** Reads the operators who may switch devices off and on. */
  static NodeConfig.SatellitePart part(HoconFields fields, ProblemList problems) {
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
