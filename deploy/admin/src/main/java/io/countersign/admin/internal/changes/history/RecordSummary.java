package io.countersign.admin.internal.changes.history;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.protocol.evidence.Ring;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A summary of the current configuration record.
 *
 * @param certificates when each party's TLS certificate expires, also if the party is revoked
 * @param cards when each approver's card expires
 */
@JsonPropertyOrder({"cards", "certificates", "hash", "record", "revoked", "ring"})
public record RecordSummary(
    String ring,
    long record,
    String hash,
    List<String> revoked,
    Map<String, String> certificates,
    Map<String, String> cards) {
  public static RecordSummary of(Ring ring) {
    Map<String, String> certificates = new LinkedHashMap<>();
    ring.parties()
        .forEach(p -> certificates.put(p.name(), p.tls().getNotAfter().toInstant().toString()));
    Map<String, String> cards = new LinkedHashMap<>();
    ring.record()
        .cards()
        .forEach((agent, end) -> cards.put(agent, Instant.ofEpochSecond(end).toString()));
    return new RecordSummary(
        ring.name(),
        ring.sequence(),
        ring.hash().hex(),
        Changes.revoked(ring),
        certificates,
        cards);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add("ring %s, record %d".formatted(ring, record));
    lines.add("  hash     " + hash);
    lines.add("  revoked  " + (revoked.isEmpty() ? "nobody" : String.join(", ", revoked)));
    certificates.forEach((party, end) -> {
      if (!revoked.contains(party)) {
        lines.add("  %-16s certificate until %s".formatted(party, end));
      }
    });
    cards.forEach((approver, end) -> lines.add("  %-16s card until %s".formatted(approver, end)));
    return lines;
  }
}
