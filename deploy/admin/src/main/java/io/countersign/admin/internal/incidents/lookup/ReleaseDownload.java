package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rebuilds the evidence file of a finished release from the coordinator's history, for a user who
 * no longer has the one that {@code sign --list} wrote.
 *
 * @param release the release's id
 */
public record ReleaseDownload(SignedRequests requests, String release) {
  private static final int MAX_BATCHES = 2 * ReleasePart.MAX_PARTS;

  /** Finds a release by its id or that of one of its batches, or by a unique prefix of either. */
  public static Optional<ReleaseDownload> find(SignedRequests requests, String typed)
      throws InterruptedException {
    String prefix = RequestIds.digits(typed);
    List<String> releases =
        batches(requests, prefix).stream().map(ReleaseDownload::releaseOf).distinct().toList();
    if (releases.size() > 1) {
      throw new AdminException(Reason.LOCAL, prefix + " starts several ids: give more digits");
    }
    return releases.stream().findFirst().map(id -> new ReleaseDownload(requests, id));
  }

  private static List<HistoryEntry> batches(SignedRequests requests, String prefix)
      throws InterruptedException {
    return requests.inState(
        RequestView.COMPLETED,
        "",
        prefix,
        batch ->
            !releaseOf(batch).isEmpty()
                && (batch.id().startsWith(prefix) || releaseOf(batch).startsWith(prefix)),
        MAX_BATCHES);
  }

  private static String releaseOf(HistoryEntry batch) {
    return ReleasePart.of(batch.purpose(), batch.name()).map(ReleasePart::release).orElse("");
  }

  /**
   * Returns the file's content, after verifying each entry and that none is missing.
   *
   * @throws VerificationException if the coordinator omits a signature, or sends one of another
   *     release
   */
  public Octets fetch() throws InterruptedException {
    ReleaseEvidence all = new ReleaseEvidence();
    Map<String, SignedRequest> batches = new HashMap<>();
    Map<String, Long> counts = new HashMap<>();
    for (HistoryEntry batch : batches(requests, release)) {
      for (HistoryEntry entry :
          requests.find(
              "",
              batch.id(),
              request -> request.under().equals(batch.id()),
              ReleaseEvidence.MAX_ENTRIES)) {
        SignedRequests.Proof proof = requests.prove(entry.id());
        SplitEvidence evidence = SplitEvidence.of(proof.file());
        Optional<EvidenceReport.Cover> cover =
            proof.report().cover().filter(parent -> parent.request().equals(batch.id()));
        require(cover.isPresent(), "has a signature of another batch");
        batches.put(batch.id(), JobFacts.unverified(evidence.parent().orElseThrow()));
        counts.put(batch.id(), (long) cover.orElseThrow().count());
        // A request does not record its output file's name, so this label is made up. Verifiers
        // find these entries by their signatures.
        all.put(
            "%s #%s-%s"
                .formatted(
                    SignedPath.orName(proof.report().findings().request()),
                    proof.report().findings().request().key(),
                    cover.orElseThrow().number()),
            evidence);
      }
    }
    List<SignedRequest> parts = EvidenceFiles.checked(() -> ReleasePart.whole(batches.values()));
    require(
        ReleasePart.of(parts.get(0).request()).orElseThrow().release().equals(release),
        "is that of another release");
    int found = all.paths().size();
    require(found == counts.values().stream().mapToLong(Long::longValue).sum(), "lacks signatures");
    return Octets.of(EvidenceFiles.checked(all::octets));
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new VerificationException(
          VerificationException.Kind.INCOMPLETE,
          "the coordinator's history of release %s %s: ask its operator for the archives"
              .formatted(release, otherwise));
    }
  }
}
