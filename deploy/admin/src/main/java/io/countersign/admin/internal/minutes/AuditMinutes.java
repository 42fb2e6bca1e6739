package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.incidents.devicelog.Coverage;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.admin.internal.incidents.devicelog.StoredLog;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.openpgp.KeptCopies;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Collects minutes for {@code countersign audit minutes}, from a running ring or from its nodes'
 * files. Minutes are a folder that proves offline what some keys signed in a period, and who
 * approved.
 *
 * @param key a name or a fingerprint; empty for all keys that the caller may see
 * @param since Unix seconds, inclusive like {@code until}
 * @param output a directory that does not exist yet
 */
public record AuditMinutes(
    String key, long since, long until, NodeCopies copies, Path output, Listener listener) {
  /** Adds the logs and the evidence. */
  @FunctionalInterface
  private interface Collecting {
    void into(MinutesWriter writer) throws IOException, InterruptedException;
  }

  public AuditMinutes {
    if (Files.exists(output, LinkOption.NOFOLLOW_LINKS)) {
      throw new AdminException(
          Reason.LOCAL, output + " exists, and minutes are never replaced: name a new directory");
    }
  }

  /**
   * Collects from the copies alone.
   *
   * @param firstRecord a file of record 0 with the later ones beside it, if there is one besides
   *     the nodes'
   * @param requester the directory of this machine's requester, which keeps OpenPGP certificates
   */
  public Minutes offline(TrustAnchor anchor, Optional<Path> firstRecord, Optional<Path> requester)
      throws IOException, InterruptedException {
    List<String> records = copies.newestRecords(firstRecord);
    if (records.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "the ring's records are missing: add a node's directory to --from, or give --ring the file ring.jws that has 'records' beside it");
    }
    RingHistory rings = EvidenceFiles.checked(() -> RingHistory.of(records, anchor));
    List<String> keys =
        key.isEmpty()
            ? KeyChoice.signingKeys(rings.latest())
            : List.of(KeyChoice.find(rings.latest(), key, one -> keptCertificate(requester, one)));
    List<StoredLog> logs = copies.deviceLogs(rings.latest());
    return write(
        rings,
        new Scope(keys, "", List.of(), since, until),
        writer -> {
          for (StoredLog log : logs) {
            writer.addCopy(rings, log);
          }
          writer.addEvidence(rings, copies.journals());
        });
  }

  private static Optional<Octets> keptCertificate(Optional<Path> requester, Ring.KeySet key)
      throws IOException {
    return new KeptCopies(requester, key.verificationKey()).read(KeptCopies.Kind.SELF_SIGNED);
  }

  /** Collects through the coordinator, which shows a person all requests for their keys. */
  public Minutes as(Approver person) throws IOException, InterruptedException {
    return online(
        DeviceLogs.of(person, Optional.empty()),
        one -> person.inbox().openPgpCertificate(one.name()),
        id -> {
          byte[] bytes = person.inbox().evidence(id);
          return EvidenceFiles.checked(() -> SplitEvidence.of(EvidenceFile.parse(bytes)));
        });
  }

  /** Collects through the coordinator, which shows a requester only its own requests. */
  public Minutes as(Session session) throws IOException, InterruptedException {
    return online(
        DeviceLogs.of(session),
        one -> new KeyCertificates(session.access()).ifAvailable(one.name()),
        id -> session.evidenceFetcher().fetch(session, id));
  }

  /** Collects through the coordinator, and takes evidence from the copies of journals first. */
  private Minutes online(
      DeviceLogs logs, KeyChoice.Certificates certificates, MinutesWriter.EvidenceSource evidence)
      throws IOException, InterruptedException {
    RingHistory rings =
        RingHistory.of(
            logs.records().all().stream().limit(logs.ring().sequence() + 1).toList(),
            TrustAnchor.of(logs.ring().genesis()));
    Scope seen =
        logs.scope(
            key.isEmpty() ? "" : KeyChoice.find(logs.ring(), key, certificates), "", since, until);
    List<String> keys =
        KeyChoice.signingKeys(logs.ring()).stream().filter(seen.keys()::contains).toList();
    if (keys.isEmpty()) {
      throw new AdminException(
          Reason.REFUSED, "this card approves for no signing key: use another approver's card");
    }
    return write(
        rings,
        new Scope(keys, seen.requester(), List.of(), since, until),
        writer -> {
          Coverage coverage = writer.addExcerpts(rings, logs.source());
          if (!coverage.reasons().isEmpty()) {
            coverage
                .logs()
                .forEach(listener::progress); // The minutes will not say why an excerpt is missing.
          }
          writer.addEvidence(rings, copies.journals());
          writer.addEvidence(rings, logs.history(), evidence);
        });
  }

  private Minutes write(RingHistory rings, Scope scope, Collecting collecting)
      throws IOException, InterruptedException {
    MinutesFolder folder = new MinutesFolder(PrivateFiles.folder(output));
    try {
      MinutesWriter writer = new MinutesWriter(folder, scope, DeviceLogs.newNonce(), listener);
      collecting.into(writer);
      return writer.finish(rings, Optional.empty());
    } finally {
      if (!folder.isFinished()) {
        PrivateFiles.deleteTree(output);
      }
    }
  }
}
