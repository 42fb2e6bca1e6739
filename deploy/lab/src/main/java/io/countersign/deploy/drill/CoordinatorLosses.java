package io.countersign.deploy.drill;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.countersign.deploy.bench.Distribution;
import java.util.List;

/**
 * The result of a {@link CoordinatorDrill}.
 *
 * @param seed the seed of all random choices
 * @param kills the number of coordinators killed
 * @param ofServing the number of those that were active when killed
 * @param signed the number of documents signed, each with a verified signature
 * @param unsigned the ids of lost requests: accepted but not signed
 * @param differing the ids of requests that got two different answers
 * @param gap the time from killing the active coordinator to the next signature
 * @param latency the time from a client's first try to the signature, over all documents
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

  /**
   * Returns true if something was signed, nothing was lost, and no request got two different
   * answers.
   */
  @JsonProperty("good")
  public boolean isGood() {
    return signed > 0 && unsigned.isEmpty() && differing.isEmpty();
  }
}
