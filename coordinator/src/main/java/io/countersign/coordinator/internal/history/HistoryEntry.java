package io.countersign.coordinator.internal.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.request.GrantUses;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.subject.NamedFile;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request as an auditor lists it. Times are seconds since 1970.
 *
 * @param state as in {@link RequestView}
 * @param ended 0 while it is open
 * @param note the requester's; for a use without one, that of its batch or grant
 * @param job the claims of the CI job that asked, by label
 * @param under the id of the batch or grant that it uses, or empty
 * @param approvals those that were stored and not withdrawn
 * @param reason why it failed, or empty
 * @param title what a list calls it. It is not stored
 * @param file stored only if the request has a subject
 * @param underKind {@code batch} or {@code grant}, if it uses one; not stored before 0.6.0
 * @param signatureSha256 of a signed request; not stored before 0.6.0
 * @param slice for an entry of a batch that was asked for in a slice, the id of that request
 */
@MayLack({"title", "file", "underKind", "signatureSha256", "slice"})
public record HistoryEntry(
    String id,
    String state,
    long accepted,
    long ended,
    String key,
    String purpose,
    String algorithm,
    String requester,
    String name,
    long size,
    String digest,
    String note,
    Map<String, String> job,
    String under,
    List<Decision> approvals,
    List<Decision> refusals,
    String reason,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String title,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NamedFile file,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String underKind,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String signatureSha256,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String slice) {

  /**
   * An approval or refusal.
   *
   * @param by the delegates, or the role's holder, who decided in that name
   * @param text an approval's comment or a refusal's reason, or empty
   * @param seen an approval's {@link Seen#label}, which under a grant is {@code nothing}; null if
   *     not stated
   */
  @MayLack("seen")
  public record Decision(
      String name,
      List<String> by,
      String text,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String seen) {
    public Decision(String name, List<String> by, String text) {
      this(name, by, text, null);
    }

    /** Returns {@code ada}, or {@code ben for ada}. */
    public String who() {
      return by.isEmpty() ? name : String.join(" and ", by) + " for " + name;
    }
  }

  /** Returns a copy in which a missing title and file are derived from the name. */
  public HistoryEntry shown() {
    return with(
        title != null
            ? title
            : NamedFile.title(name, file == null ? NamedFile.plain(name) : file.name()),
        file != null ? file : NamedFile.of(purpose, name, size, digest).orElse(null));
  }

  /** Returns the warning for a request under a grant, and an empty text for any other. */
  public String unseen() {
    return RequestKind.GRANT.purpose().equals(underKind) ? GrantUses.UNSEEN : "";
  }

  HistoryEntry withUnderKind(String kind) {
    return with(title, file, kind);
  }

  HistoryEntry with(@Nullable String otherTitle, @Nullable NamedFile otherFile) {
    return with(otherTitle, otherFile, underKind);
  }

  private HistoryEntry with(
      @Nullable String otherTitle, @Nullable NamedFile otherFile, @Nullable String otherKind) {
    return new HistoryEntry(
        id,
        state,
        accepted,
        ended,
        key,
        purpose,
        algorithm,
        requester,
        name,
        size,
        digest,
        note,
        job,
        under,
        approvals,
        refusals,
        reason,
        otherTitle,
        otherFile,
        otherKind,
        signatureSha256,
        slice);
  }

  /** Returns the row of one entry, from that of its slice. */
  HistoryEntry ofEntry(SigningRequest entry, @Nullable String ownSignatureSha256) {
    return new HistoryEntry(
        Slice.id(entry).hex(),
        state,
        accepted,
        ended,
        key,
        entry.purpose(),
        entry.alg(),
        requester,
        entry.name(),
        entry.size(),
        entry.digest(),
        note,
        job,
        under,
        approvals,
        refusals,
        reason,
        null,
        NamedFile.stated(entry).orElse(null),
        underKind,
        ownSignatureSha256,
        id);
  }

  /** Returns the id under which the journal has its events. */
  String journalId() {
    return slice == null ? id : slice;
  }

  /** Returns the time by which it is filtered: its end, or its acceptance while it is open. */
  public long time() {
    return ended == 0 ? accepted : ended;
  }

  /** Returns all who approved, in their own name or another's, and those others. */
  Stream<String> approvers() {
    return approvals.stream().flatMap(one -> Stream.concat(Stream.of(one.name), one.by.stream()));
  }

  /** Returns the texts in which a word is found anywhere. */
  Stream<String> texts() {
    return Stream.of(
            Stream.of(name, note, reason),
            Stream.ofNullable(title),
            Stream.ofNullable(file).map(NamedFile::name),
            Stream.ofNullable(file).flatMap(one -> one.parameters().values().stream()),
            job.values().stream(),
            Stream.concat(approvals.stream(), refusals.stream()).map(Decision::text))
        .flatMap(texts -> texts);
  }

  /** Returns the hashes that are found by their start. */
  Stream<String> hashes() {
    return Stream.of(
            id,
            journalId(),
            digest,
            under,
            file == null ? "" : file.sha256(),
            signatureSha256 == null ? "" : signatureSha256)
        .filter(hash -> !hash.isEmpty())
        .distinct();
  }
}
