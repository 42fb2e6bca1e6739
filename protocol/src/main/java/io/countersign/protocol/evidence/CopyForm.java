package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The JSON form of a copy, in which the field of record version 4 may be absent. */
final class CopyForm {
  private final Custody.Copy cold;

  @JsonProperty String enrolment = "";

  @JsonCreator
  CopyForm(
      @JsonProperty("id") String id,
      @JsonProperty("party") String party,
      @JsonProperty("kind") String kind,
      @JsonProperty("need") int need,
      @JsonProperty("custodians") List<Custody.Custodian> custodians,
      @JsonProperty("keyIds") List<String> keyIds,
      @JsonProperty("locks") List<Custody.Lock> locks) {
    cold = new Custody.Copy(id, party, kind, need, custodians, keyIds, locks);
  }

  Custody.Copy copy() {
    return new Custody.Copy(
        cold.id(),
        cold.party(),
        cold.kind(),
        cold.need(),
        cold.custodians(),
        cold.keyIds(),
        cold.locks(),
        enrolment);
  }
}
