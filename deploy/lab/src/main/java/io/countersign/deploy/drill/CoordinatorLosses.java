package io.countersign.deploy.drill;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.countersign.deploy.bench.Distribution;
import java.util.List;

/**
 * What a drill with lost coordinators found.
 *
 * @param seed repeats its choices
 * @param kills coordinators that were killed
 * @param ofServing those of them that answered for the ring at that time
 * @param signed documents that were accepted and signed, each signature verified
 * @param unsigned ids of requests that were accepted and are not signed: lost
 * @param differing ids of requests that got two answers
 * @param gap from the end of the serving coordinator to the next signature
 * @param latency of all documents, from the client's first try to the signature
 */
public record CoordinatorLosses(
    long seed,
    int kills,
    int ofServing,
    int signed,
    List<String> unsigned,
    List<String> differing,
    Distribution gap,
    Distribution latency) {
  public CoordinatorLosses {
    unsigned = List.copyOf(unsigned);
    differing = List.copyOf(differing);
  }

  /** Whether nothing was lost and nothing answered twice differently. */
  @JsonProperty("good")
  public boolean isGood() {
    return signed > 0 && unsigned.isEmpty() && differing.isEmpty();
  }
}
