package io.countersign.coordinator.http;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/requests}: the compact JWS of the request and, where the request's
 * form is {@code content}, the document in base64; and approvals, if its people gave them before.
 *
 * <p>No record: Jackson wants every component of a record to be there, and {@code content} is left
 * out where only the digest travels.
 */
final class SubmitBody {
  private final String request;
  private @Nullable Octets content;
  private List<String> approvals = List.of();

  @JsonCreator
  SubmitBody(@JsonProperty("request") String request) {
    this.request = request;
  }

  @JsonProperty("content")
  void setContent(Octets content) {
    this.content = content;
  }

  @JsonProperty("approvals")
  @JsonDeserialize(as = Bounded.class)
  void setApprovals(List<String> approvals) {
    this.approvals = List.copyOf(approvals);
  }

  /** Refuses as it is read: a body full of short texts would take ten times its length. */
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

  String request() {
    return request;
  }

  Optional<Octets> content() {
    return Optional.ofNullable(content);
  }
}
