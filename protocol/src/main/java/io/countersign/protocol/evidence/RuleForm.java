package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The JSON form of a machine's rule, in which the field of record version 5 may be absent. */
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
