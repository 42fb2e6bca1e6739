package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Reads a {@link MachineRule} from JSON. The field {@code rebuilt} is optional, because records
 * before version 5 lack it.
 */
final class RuleForm {
  private final MachineRule plain;
  @JsonProperty boolean rebuilt;

  @JsonCreator
  RuleForm(
      @JsonProperty("requesters") List<String> requesters,
      @JsonProperty("keys") List<String> keys,
      @JsonProperty("purposes") List<String> purposes,
      @JsonProperty("names") List<String> names,
      @JsonProperty("perHour") int perHour) {
    plain = new MachineRule(requesters, keys, purposes, names, perHour);
  }

  MachineRule rule() {
    return new MachineRule(
        plain.requesters(),
        plain.keys(),
        plain.purposes(),
        plain.names(),
        plain.perHour(),
        rebuilt);
  }
}
