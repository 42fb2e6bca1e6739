package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.Name;
import java.util.HashSet;
import java.util.List;

/**
 * The operators who may switch devices on or off at a satellite, and their quorum.
 *
 * @param names agents in the ring's configuration record
 * @param needed how many must give the same order, from 1 to their number
 */
public record SatelliteOperators(List<String> names, int needed) {
  /**
   * Validates the fields.
   *
   * @throws IllegalArgumentException naming the field that is out of bounds
   */
  public SatelliteOperators {
    names = List.copyOf(names);
    names.forEach(name -> Name.require("operator", name));
    if (new HashSet<>(names).size() != names.size()) {
      throw new IllegalArgumentException("an operator is named twice: " + names);
    }
    if (needed < 1 || needed > names.size()) {
      throw new IllegalArgumentException(
          "operators-needed must be 1 to the number of operators, which is "
              + names.size()
              + ", got "
              + needed);
    }
  }
}
