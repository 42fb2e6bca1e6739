package io.countersign.sheets.internal.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.sheets.internal.SafeText;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a release whose evidence is verified and whole. No files are given, so it shows
 * which digests were signed, and not that a file has one of them.
 *
 * @param after the id of the release that it names as the previous round; absent if none
 * @param note the requester's note; absent if none
 * @param job the CI job that asked; absent if none
 * @param released release time of its last signature, in epoch seconds
 * @param batches one for each key, in the release's order
 */
public record VerifiedRelease(
    String id,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String after,
    String requester,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String note,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> job,
    long released,
    List<Batch> batches) {
  /** Two are enough: entries differ in their records only around a change of the ring. */
  private static final int CACHED_CHAINS = 2;

  /**
   * The signatures of one key.
   *
   * @param devices each device that signed any of them, with every approval that it counted
   */
  public record Batch(String key, List<EvidenceView.Device> devices, List<Entry> entries) {}

  /**
   * One signature.
   *
   * @param label its key in the {@link ReleaseEvidence}, which no signature covers
   * @param path the file's, as approved
   * @param name the request's
   * @param size of the signed bytes
   * @param digest of the signed bytes, in hex
   * @param file as the requester names it; absent if the request is not made from one
   */
  public record Entry(
      String label,
      String path,
      String name,
      String algorithm,
      long size,
      String digest,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NamedFile file) {}

  /** Collects the verified entries and approvals of one batch. */
  private static final class Found {
    private final SignedRequest batch;
    private final int count;
    private final SortedMap<Integer, Entry> entries = new TreeMap<>();
    private final SortedMap<String, Set<EvidenceView.Approval>> approvals = new TreeMap<>();

    Found(SignedRequest batch, int count) {
      this.batch = batch;
      this.count = count;
    }

    void add(String label, int number, EvidenceReport report) {
      SigningRequest asked = report.findings().request();
      Entry entry =
          new Entry(
              label,
              SignedPath.orName(asked),
              asked.name(),
              asked.alg(),
              asked.size(),
              asked.digest(),
              NamedFile.of(asked).orElse(null));
      if (entries.put(number, entry) != null) {
        throw new EvidenceException(
            "batch:release",
            "the file has the signature of " + SafeText.line(entry.path()) + " twice");
      }
      for (EvidenceView.Device device : EvidenceView.of(report).devices()) {
        approvals
            .computeIfAbsent(device.name(), _ -> new LinkedHashSet<>())
            .addAll(device.approvals());
      }
    }

    Batch whole() {
      String key = batch.request().key();
      if (entries.size() < count) {
        throw new EvidenceException(
            "evidence:missing",
            "the release has %d signatures of key %s, and the file only %d: collect the others with 'sign --list'"
                .formatted(count, key, entries.size()));
      }
      return new Batch(
          key,
          approvals.entrySet().stream().map(one -> device(one.getKey(), one.getValue())).toList(),
          List.copyOf(entries.values()));
    }

    private static EvidenceView.Device device(String name, Set<EvidenceView.Approval> all) {
      return new EvidenceView.Device(
          name,
          all.stream().map(EvidenceView.Approval::agent).distinct().toList(),
          List.copyOf(all));
    }
  }

  /**
   * Verifies every entry, and that they are exactly the signatures of one release.
   *
   * @throws EvidenceException {@code evidence:missing} if a signature is lacking, {@code
   *     batch:release} if the batches are not those of one release, or with an entry's failed check
   */
  public static VerifiedRelease verified(ReleaseEvidence release, TrustAnchor anchor) {
    Memo<List<String>, Ring> rings = new Memo<>(CACHED_CHAINS, anchor::verify);
    Map<String, Found> byBatch = new HashMap<>();
    long released = 0;
    for (String label : release.paths()) {
      SplitEvidence evidence = release.get(label);
      EvidenceReport report = report(label, evidence, rings.of(evidence.file().records()));
      EvidenceReport.Cover cover =
          report
              .cover()
              .orElseThrow(() ->
                  new EvidenceException(
                      "batch:release",
                      "the file has a signature of no release: check minutes with 'countersign audit minutes'"));
      byBatch
          .computeIfAbsent(
              cover.request(),
              _ -> new Found(JobFacts.unverified(evidence.parent().orElseThrow()), cover.count()))
          .add(label, cover.number(), report);
      released = Math.max(released, report.findings().at().getEpochSecond());
    }
    List<SignedRequest> batches =
        ReleasePart.whole(byBatch.values().stream().map(found -> found.batch).toList());
    SigningRequest first = batches.getFirst().request();
    ReleasePart part = ReleasePart.of(first).orElseThrow();
    return new VerifiedRelease(
        part.release(),
        part.after(),
        first.requester(),
        first.note(),
        JobFacts.facts(batches.getFirst()),
        released,
        batches.stream()
            .map(batch -> Objects.requireNonNull(byBatch.get(batch.id().hex())).whole())
            .toList());
  }

  /** Verifies one entry, and names it in a failure. */
  private static EvidenceReport report(String label, SplitEvidence evidence, Ring ring) {
    try {
      SigningRequest asked = evidence.request();
      return evidence.report(
          ring, new Subject(asked.size(), _ -> asked.dochash()), Optional.empty());
    } catch (EvidenceException e) {
      throw failed(label, e.check(), e);
    } catch (CheckFailed e) {
      throw failed(label, e.check(), e);
    }
  }

  private static EvidenceException failed(String label, String check, RuntimeException cause) {
    String detail = String.valueOf(cause.getMessage()).substring((check + ": ").length());
    return new EvidenceException(check, "the entry " + SafeText.line(label) + ": " + detail);
  }
}
