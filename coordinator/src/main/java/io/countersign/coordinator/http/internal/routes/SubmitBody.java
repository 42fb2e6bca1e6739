package io.countersign.coordinator.http.internal.routes;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/requests}: the signed request, the document in base64 if the
 * request's form is {@code content}, and either approvals collected in advance or the batch or
 * grant that it uses.
 *
 * <p>This is not a record because the strict mapper requires every record component, and {@code
 * content} is optional.
 */
final class SubmitBody {
  private final String request;
  private @Nullable Octets content;
  private List<String> approvals = List.of();
  private Optional<Octets> mandate = Optional.empty();
  private OptionalInt slot = OptionalInt.empty();
  private OptionalInt ifRecord = OptionalInt.empty();
  private Optional<String> ifGrants = Optional.empty();

  @JsonCreator
  SubmitBody(@JsonProperty("request") String request) {
    this.request = request;
  }

  @JsonProperty("content")
  void setContent(Octets content) {
    this.content = content;
  }

  @JsonProperty("mandate")
  void setMandate(String id) {
    if (!Hex.spells(id, 32)) {
      throw new IllegalArgumentException("mandate must be an id of 64 lower-case hex digits");
    }
    this.mandate = Optional.of(Octets.ofHex(id));
  }

  @JsonProperty("slot")
  void setSlot(int slot) {
    this.slot = OptionalInt.of(slot);
  }

  @JsonProperty("ifRecord")
  void setIfRecord(int sequence) {
    if (sequence < 0) {
      throw new IllegalArgumentException("ifRecord must be the number of a record");
    }
    this.ifRecord = OptionalInt.of(sequence);
  }

  @JsonProperty("ifGrants")
  void setIfGrants(String tag) {
    this.ifGrants = Optional.of(tag);
  }

  @JsonProperty("approvals")
  @JsonDeserialize(as = Bounded.class)
  void setApprovals(List<String> approvals) {
    this.approvals = List.copyOf(approvals);
  }

  /**
   * List that enforces its limit during parsing. Many short strings would otherwise take ten times
   * the body's size in memory.
   */
  static final class Bounded extends ArrayList<String> {
    private static final long serialVersionUID = 1L;
    private static final int MOST = Threshold.DEVICES_MAX * KeyRecord.MAX_QUORUM;

    @Override
    public boolean add(String approval) {
      if (size() >= MOST) {
        throw new IllegalArgumentException("more than " + MOST + " approvals");
      }
      return super.add(approval);
    }
  }

  List<String> approvals() {
    return approvals;
  }

  Optional<Octets> mandate() {
    return mandate;
  }

  OptionalInt slot() {
    return slot;
  }

  OptionalInt ifRecord() {
    return ifRecord;
  }

  Optional<String> ifGrants() {
    return ifGrants;
  }

  String request() {
    return request;
  }

  Optional<Octets> content() {
    return Optional.ofNullable(content);
  }
}
