package io.countersign.admin.internal.minutes;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes each request's evidence (the request, its approvals and its signature) into a folder of
 * {@link Minutes}, many to a file as for a release. It begins a new file before one grows too large
 * to read, and leaves out the values of {@link SecretSignatures}.
 */
final class KeptEvidence {
  /** The size before compression at which a file ends. A reader takes four times as much. */
  private static final int FILE_BYTES = EvidenceFile.MAX_OCTETS / 4;

  private static final int FILE_ENTRIES = 10_000;

  private final MinutesFolder folder;
  private final Set<String> ids = new HashSet<>();

  /** The batches and attempts in the current file, which stores each once. */
  private final Set<String> shared = new HashSet<>();

  private ReleaseEvidence current = new ReleaseEvidence();
  private long bytes;
  private int entries;
  private int files;

  KeptEvidence(MinutesFolder folder) {
    this.folder = folder;
  }

  boolean has(String id) {
    return ids.contains(id);
  }

  /** Adds the evidence of a request, unless there is one already. */
  void add(String id, SplitEvidence evidence) throws IOException {
    if (!ids.add(id)) {
      return;
    }
    EvidenceFile file =
        SecretSignatures.includes(evidence.request())
            ? evidence.file().withoutValues()
            : evidence.file();
    current.put(id, new SplitEvidence(file, evidence.list()));
    if (shared.add(evidence.parent().orElse(""))) {
      bytes += 2L * evidence.list().length();
    }
    if (shared.add(file.log())) {
      bytes += file.withRecords(List.of()).octets().length;
    }
    if (++entries == FILE_ENTRIES || bytes >= FILE_BYTES) {
      flush();
    }
  }

  /** Writes the current file, if it has an entry. */
  void flush() throws IOException {
    if (entries > 0) {
      PrivateFiles.folder(folder.evidence());
      PrivateFiles.create(folder.evidence(++files), current.octets());
    }
    current = new ReleaseEvidence();
    shared.clear();
    bytes = 0;
    entries = 0;
  }
}
