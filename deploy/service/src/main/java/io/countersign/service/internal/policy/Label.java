package io.countersign.service.internal.policy;

import java.time.Duration;
import java.util.Set;

/**
 * The name of a series of keys.
 *
 * @param name consists of a-z, 0-9 and '-'
 * @param mechanism the mechanism of new outputs; a change calls for a new key version
 * @param formerMechanisms mechanisms that are still accepted in incoming data
 * @param cache the time for which an unwrapped key may stay in memory; zero for one call
 * @param exportable true if the ring's administrators may order an export
 * @param importable true if a security officer may put in a key, which becomes current
 * @param minVersion versions below it are retired: kept, but not used
 * @param rotateAfter the age at which the current version is replaced; zero for never
 * @param retiredRoots the keys that retired root keys still give
 */
public record Label(
    String name,
    Mechanism mechanism,
    Set<Mechanism> formerMechanisms,
    Duration cache,
    boolean exportable,
    boolean importable,
    int minVersion,
    Duration rotateAfter,
    RetiredRoots retiredRoots) {
  public Label {
    formerMechanisms = Set.copyOf(formerMechanisms);
  }

  public boolean accepts(Mechanism used) {
    return used == mechanism || formerMechanisms.contains(used);
  }
}
