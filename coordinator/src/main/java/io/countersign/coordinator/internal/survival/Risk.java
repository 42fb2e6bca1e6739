package io.countersign.coordinator.internal.survival;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A result of {@link Survival}: a key that may be unable to sign after a configuration change,
 * because too few of the remaining devices or approvers have proved that they still work.
 *
 * @param certain true if no further proof would help
 * @param gone what is known to be missing, as clauses
 * @param devices the remaining devices whose proof would help
 * @param cards the remaining approvers whose proof would help
 */
public record Risk(
    String key, boolean certain, List<String> gone, List<String> devices, List<String> cards) {
  /** Returns the reason, as a clause. */
  public String why() {
    List<String> clauses = new ArrayList<>(gone);
    if (!certain && !(devices.isEmpty() && cards.isEmpty())) {
      clauses.add(
          "proof is missing from "
              + String.join(", ", Stream.concat(devices.stream(), cards.stream()).toList()));
    }
    return String.join(", and ", clauses);
  }

  /** Returns the value of {@code --lose-key} that accepts these risks. */
  public static String keys(List<Risk> risks) {
    return risks.stream().map(Risk::key).collect(Collectors.joining(","));
  }
}
