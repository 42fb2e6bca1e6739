package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Files;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Verifies a folder of minutes offline, to learn what some keys signed in a period, and who
 * approved. It compares every file with the {@link MinutesIndex}, checks the signature of the index
 * if a laptop wrote it, and leaves the content to {@link MinutesCheck}. It takes nothing from the
 * summary that is written for people.
 */
public final class MinutesVerifier {
  private static final int MAX_INDEX_BYTES = 32 << 20;
  private static final int MOST_NAMED = 10;

  private final MinutesFolder folder;
  private final byte[] json;
  private final MinutesIndex index;
  private final List<String> records;

  /**
   * Opens a folder.
   *
   * @throws VerificationException if a file is changed, added or missing
   */
  public MinutesVerifier(MinutesFolder folder) throws IOException {
    if (!folder.isFinished()) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has no %s: give the whole folder of minutes, after 'countersign key meeting end' has completed it"
              .formatted(folder.path(), MinutesFolder.INDEX));
    }
    this.folder = folder;
    this.json = TextFile.bytes(folder.path().resolve(MinutesFolder.INDEX), MAX_INDEX_BYTES);
    this.index = EvidenceFiles.checked(() -> MinutesIndex.parse(json));
    requireListedFiles();
    this.records = RingHistory.stored(folder.firstRecord());
  }

  private void requireListedFiles() throws IOException {
    Map<String, String> found = folder.hashes();
    TreeSet<String> paths = new TreeSet<>(found.keySet());
    paths.addAll(index.files().keySet());
    List<String> differences = new ArrayList<>();
    for (String path : paths) {
      String listed = index.files().get(path);
      if (listed == null
          || (index.meeting() == null && path.startsWith(MinutesFolder.PUBLISH + "/"))) {
        differences.add(path + " was added");
      } else if (!listed.equals(found.get(path))) {
        differences.add(path + (found.containsKey(path) ? " was changed" : " is missing"));
      }
    }
    if (Files.isRegularFile(folder.path().resolve(MinutesFolder.SIGNATURE))
        == (index.meeting() == null)) {
      differences.add(
          MinutesFolder.SIGNATURE + (index.meeting() == null ? " was added" : " is missing"));
    }
    if (!differences.isEmpty()) {
      throw new VerificationException(
          Kind.ALTERED,
          "the minutes are not as they were written: %s%s. Publish nothing, and copy the folder again, without converting its line ends"
              .formatted(
                  differences.stream()
                      .limit(MOST_NAMED)
                      .map(one -> SafeText.line(one, 200))
                      .collect(Collectors.joining("; ")),
                  differences.size() > MOST_NAMED ? "; and more" : ""));
    }
  }

  /** Verifies the minutes of a trusted ring. */
  public Minutes verify(TrustAnchor anchor) throws IOException, InterruptedException {
    return run(new MinutesCheck(folder, index, history(anchor)));
  }

  /**
   * Verifies the minutes with only one of the ring's public keys. That proves this key's
   * signatures, but not the ring, since anybody can write records that list a public key. The
   * result is therefore never complete.
   */
  public Minutes verify(PublicKey trusted) throws IOException, InterruptedException {
    RingHistory rings =
        history(TrustAnchor.of(EvidenceFiles.checked(() -> TrustAnchor.claimed(records))));
    String key =
        rings.latest().keys().stream()
            .filter(one -> Arrays.equals(one.verificationKey().getEncoded(), trusted.getEncoded()))
            .map(Ring.KeySet::name)
            .findFirst()
            .orElseThrow(() ->
                new VerificationException(
                    Kind.WRONG_KEY,
                    "these are the minutes of a ring that does not have this key: give --ring another key, or the ring's fingerprint"));
    MinutesCheck check = new MinutesCheck(folder, index, rings);
    check.distrustRing();
    Minutes minutes = run(check);
    List<String> lacks = new ArrayList<>(minutes.lacks());
    if (!check.hasSignatureOf(key)) {
      lacks.add(
          "no signature in the minutes can be checked with key %s alone, so it proves nothing: give --ring the ring's fingerprint"
              .formatted(key));
    }
    return minutes.vouchedOnlyBy(key, lacks);
  }

  /** Verifies the records, and by them the laptop's signature. */
  private RingHistory history(TrustAnchor anchor) throws IOException {
    RingHistory rings = EvidenceFiles.checked(() -> RingHistory.of(records, anchor));
    MinutesIndex.Attendance meeting = index.meeting();
    if (meeting != null) {
      String signature =
          TextFile.line(folder.path().resolve(MinutesFolder.SIGNATURE), IndexSignature.MAX_CHARS);
      var _ =
          EvidenceFiles.checked(() -> {
            IndexSignature.verify(signature, json, new Laptop(meeting.laptop()), rings.latest());
            return true;
          });
    }
    return rings;
  }

  private static Minutes run(MinutesCheck check) throws IOException, InterruptedException {
    try {
      return check.run();
    } catch (EvidenceException e) {
      throw new VerificationException(Kind.ALTERED, String.valueOf(e.getMessage()));
    }
  }
}
