package io.countersign.protocol.evidence.internal.request;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a request of purpose {@code batch}: the documents that one approval covers.
 *
 * @param v version: 1, or 2 if an entry has a subject
 * @param entries 1 to {@link #MAX_ENTRIES} documents; an entry's index is its slot
 */
@ReadsUpTo(Batch.WITH_SUBJECTS)
public record Batch(int v, List<Entry> entries) implements Mandate.Terms {
  public static final String PURPOSE = RequestKind.BATCH.purpose();
  public static final int VERSION = 1;
  public static final int WITH_SUBJECTS = 2;
  public static final int MAX_ENTRIES = 1000;

  /**
   * One document, with the fields of a {@link SigningRequest}.
   *
   * @param content the document, or empty if it is not in the list. Every purpose but {@code
   *     document} needs it, so that approvers can read it
   */
  @MayLack("subject")
  public record Entry(
      String name,
      String purpose,
      String alg,
      long size,
      String digest,
      Octets content,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FileSubject subject) {
    /** Returns the document, if it is in the list. */
    public Optional<Octets> enclosed() {
      return content.length() == 0 ? Optional.empty() : Optional.of(content);
    }

    boolean describes(SigningRequest request) {
      return name.equals(request.name())
          && purpose.equals(request.purpose())
          && alg.equals(request.alg())
          && size == request.size()
          && digest.equals(request.digest())
          && Objects.equals(subject, request.subject());
    }
  }

  public Batch {
    check(v == version(entries), "version " + v + ", but these entries need " + version(entries));
    check(
        !entries.isEmpty() && entries.size() <= MAX_ENTRIES,
        "a batch has 1 to " + MAX_ENTRIES + " entries, got " + entries.size());
    entries = List.copyOf(entries);
    for (Entry entry : entries) {
      Mandate.requireUsable(entry.purpose(), PURPOSE);
      check(
          RequestKind.of(entry.purpose()) == RequestKind.DOCUMENT || entry.enclosed().isPresent(),
          "an entry of purpose " + entry.purpose() + " needs its content");
    }
  }

  public static Batch of(List<Entry> entries) {
    return new Batch(version(entries), entries);
  }

  private static int version(List<Entry> entries) {
    return entries.stream().allMatch(entry -> entry.subject() == null) ? VERSION : WITH_SUBJECTS;
  }

  @Override
  public int slots() {
    return entries.size();
  }

  @Override
  public Octets encode() {
    return Octets.of(Json.write(this));
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(PURPOSE, detail);
    }
  }
}
