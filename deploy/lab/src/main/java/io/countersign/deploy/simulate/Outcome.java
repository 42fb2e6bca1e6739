package io.countersign.deploy.simulate;

import java.util.Optional;

/**
 * The result of simulating one seed.
 *
 * @param digest a hash of the trace; identical runs have the same digest
 * @param signed the number of documents signed
 * @param broken the first invariant violation, if any
 */
public record Outcome(long seed, String digest, int signed, Optional<String> broken) {
  /** Returns a human-readable summary with the command that prints the full trace. */
  public String shown() {
    return "seed %d: %s%n  countersign lab drill simulate --trace --from %d"
        .formatted(seed, broken.orElse("everything held"), seed);
  }
}
