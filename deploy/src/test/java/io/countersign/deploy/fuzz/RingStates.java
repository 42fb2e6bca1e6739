package io.countersign.deploy.fuzz;

import io.countersign.protocol.evidence.RingState;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The fuzz targets for a ring's state file: the whole, and each of its lines. */
final class RingStates {
  private RingStates() {}

  static Map<String, Part> parts() {
    byte[] state = RingState.encode(Scene.RING);
    return Map.of(
        "file",
        Part.of(Form.LINES, RingStates::read, state),
        "head",
        line(state, 0),
        "record",
        line(state, 1),
        "past",
        line(state, 2));
  }

  private static Part line(byte[] state, int index) {
    String[] lines = new String(state, StandardCharsets.UTF_8).split("\n", -1);
    return Part.of(
        Form.JSON,
        input -> {
          lines[index] = new String(input, StandardCharsets.UTF_8);
          read(Scene.utf8(String.join("\n", lines)));
        },
        Scene.utf8(lines[index]));
  }

  /** Encodes the ring again, to reach the parts that are parsed on first use. */
  private static void read(byte[] state) {
    var _ = RingState.encode(RingState.decodeTrusted(state));
  }
}
