package io.countersign.admin.internal.incidents.audit;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The evidence of an old signature, from an archive of a coordinator's journal or from a release's
 * file.
 */
public record ArchivedEvidence(String id, EvidenceFile evidence) {
  /**
   * Finds the request whose id starts with a prefix, in an archive or a directory of archives,
   * after applying the records beside {@code recordFile} to the ring.
   */
  public static ArchivedEvidence find(Path archive, String prefix, Ring ring, Path recordFile)
      throws IOException {
    RecordFolder records = RecordFolder.beside(recordFile);
    records.obey(ring);
    Map<String, Path> found = new TreeMap<>();
    for (Path file :
        Files.isDirectory(archive) ? ArchiveBatch.archivesIn(archive) : List.of(archive)) {
      // The last one counts: an archive of release 0.3.0 also has requests that were still open.
      ArchivedRequest.ids(file, prefix).forEach(one -> found.put(one, file));
    }
    String id =
        RequestIds.unique(prefix, List.copyOf(found.keySet()))
            .orElseThrow(() -> notInArchive(archive));
    EvidenceFile evidence =
        ArchivedRequest.evidence(found.getOrDefault(id, archive), Octets.ofHex(id), ring, records)
            .orElseThrow(() -> notInArchive(archive));
    return new ArchivedEvidence(id, evidence);
  }

  /** Takes one signature's evidence out of that of its release. */
  public static ArchivedEvidence ofRelease(Path release, Path signature) throws IOException {
    SplitEvidence found = EvidenceFiles.readFor(release, signature);
    return new ArchivedEvidence(EvidenceFiles.checked(found::requestId).hex(), found.whole());
  }

  /** Checks the evidence. A failure gives no report, but an auditor needs that file too. */
  public Optional<EvidenceReport> check(Octets pin, Listener listener) {
    try {
      return Optional.of(EvidenceFiles.checked(() -> EvidenceCheck.report(evidence, pin)));
    } catch (AdminException failed) {
      listener.progress(
          "the evidence was written, but does not verify: "
              + failed.getMessage()
              + ". Keep the archive, and compare it with the coordinator's log");
      return Optional.empty();
    }
  }

  private static AdminException notInArchive(Path archive) {
    return new AdminException(
        Reason.LOCAL,
        archive + " has no signature for that request: check the id, or try another archive");
  }
}
