package io.countersign.deploy.simulate;

import java.util.Optional;

/**
 * What came of one seed.
 *
 * @param digest equal runs have the same
 * @param signed documents that were signed
 * @param broken what did not hold, if anything
 */
public record Outcome(long seed, String digest, int signed, Optional<String> broken) {
  /** For people, with the command that shows more. */
  public String shown() {
    return "seed %d: %s%n  countersign drill simulate --trace --from %d"
        .formatted(seed, broken.orElse("everything held"), seed);
  }
}
