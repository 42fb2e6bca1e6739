package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.internal.incidents.audit.RequestSearch;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.evidence.EvidenceText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The answer of {@link SignatureLookup} to "did we sign this?" for one signature: the verdict, the
 * key and the matching requests, and their text for the terminal.
 *
 * @param key the name of the key that made it; empty if none is known
 * @param notes reasons and caveats, which may quote untrusted text
 */
public record Origin(Verdict verdict, String key, List<Request> requests, List<String> notes) {
  private static final int LONGEST_LINE = 1000;

  /** The answers, in rising order of concern. */
  public enum Verdict {
    /** Verified evidence shows the signature. */
    SIGNED,
    /** No key of the ring made a signature in the file. */
    FOREIGN,
    /** The history lists the signature, but no evidence proves the entry. */
    UNPROVEN,
    UNKNOWN,
    /** The ring made the signature for other content. */
    CHANGED,
    /** Devices logged the digest, and the history lacks the signature. */
    OMITTED,
    /** The key made the signature, and complete logs lack its digest. */
    OUTSIDE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A request as the coordinator lists it, and its evidence if that was verified. */
  public record Request(HistoryEntry entry, Optional<EvidenceReport> evidence) {}

  /** Returns the answer of most concern, so that a genuine signature never hides a forged one. */
  public static Verdict worst(List<Origin> all) {
    return all.stream().map(Origin::verdict).max(Comparator.naturalOrder()).orElseThrow();
  }

  Origin with(Verdict other, String note) {
    return new Origin(
        other, key, requests, Stream.concat(notes.stream(), Stream.of(note)).toList());
  }

  public String sentence(Path file) {
    return switch (verdict) {
      case SIGNED -> "yes: the ring signed %s with key %s".formatted(file, key);
      case FOREIGN -> "no: no key of this ring made a valid signature in " + file;
      case UNPROVEN ->
          "yes, on the coordinator's word alone: the ring signed %s with key %s"
              .formatted(file, key);
      case UNKNOWN ->
          key.isEmpty()
              ? "unknown: no request was found for the signature in " + file
              : (requests.isEmpty()
                      ? "unknown: %s has a valid signature of key %s, but its request was not found"
                      : "unknown: the signature in %s is from key %s, but could NOT be checked against this content")
                  .formatted(file, key);
      case CHANGED ->
          "changed: the signature in %s is from key %s, but does NOT verify for this content"
              .formatted(file, key);
      case OMITTED ->
          "yes: devices signed %s with key %s, but the coordinator's history LACKS the signature"
              .formatted(file, key);
      case OUTSIDE ->
          "NO: %s has a valid signature of key %s that the devices did not make: THE KEY EXISTS OUTSIDE THE RING"
              .formatted(file, key);
    };
  }

  public List<String> lines(Path file) {
    List<String> lines = new ArrayList<>(List.of(sentence(file)));
    notes.forEach(note -> lines.add("  " + note));
    for (Request one : requests) {
      lines.addAll(RequestSearch.lines(one.entry()));
      if (one.evidence().isPresent()) {
        lines.add("  evidence  verified on this machine:");
        EvidenceText.lines(one.evidence().get()).forEach(line -> lines.add("    " + line));
        lines.add(
            "to save the evidence: countersign request download %s --evidence"
                .formatted(one.entry().id()));
      }
    }
    return lines.stream().map(line -> SafeText.line(line, LONGEST_LINE)).toList();
  }
}
