package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.CopyComparison.Verdict;
import io.countersign.sheets.internal.documents.FileClaim;
import io.countersign.sheets.internal.documents.MandateReview;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The comparison of the entries of a batch with the approver's files below a directory. */
final class BatchCopies {
  private static final int MOST_NAMED = 20;

  /**
   * @param bySlot the entries that match a copy
   * @param indexes those of the copies that are indexes
   */
  record Confirmed(Map<Integer, CopyComparison> bySlot, List<FollowedIndex> indexes) {}

  private BatchCopies() {}

  /**
   * Returns the matches, with each index followed. Only an entry whose whole meaning is on the
   * sheet may have no file.
   *
   * @param texts the signed texts that the approver has confirmed
   * @param whole true to count the wrong files first, and then name them all
   * @throws AdminException that names the files which are missing or differ
   */
  static Confirmed confirm(
      Ring ring,
      Mandate batch,
      KeyFacts key,
      Path directory,
      Set<String> texts,
      boolean whole,
      IndexFollower follower)
      throws IOException {
    CopyPairing copies = new CopyPairing(directory, texts, follower);
    copies.reserve(batch.entries());
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    Map<Integer, CopyComparison> confirmed = new HashMap<>();
    Map<Integer, Path> matching = new LinkedHashMap<>();
    List<String> wrong = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    Map<String, String> unconfirmed = new LinkedHashMap<>();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      Optional<Octets> content = entries.get(slot).enclosed();
      Optional<String> objection = SignedPath.objection(entry);
      CopyPairing.Compared found = copies.compare(entry, key, content).orElse(null);
      if (objection.isPresent()) {
        wrong.add(label(slot, entry) + ": " + objection.get());
      } else if (found != null && found.matches()) {
        confirmed.put(slot, found.result());
        matching.put(slot, found.copy());
      } else if (found != null && found.result().verdict() == Verdict.DIFFERS) {
        wrong.add(
            "%s is not the document of %s%s"
                .formatted(
                    SafeText.line(found.copy().toString()),
                    label(slot, entry),
                    found.result().because() + IndexFollower.hint(found.copy())));
      } else if (found != null && found.result().lacksOnlyText()) {
        unconfirmed.putIfAbsent(found.result().detail(), label(slot, entry));
      } else if (found != null) {
        unknown.add("%s (%s)".formatted(label(slot, entry), found.result().detail()));
      } else if (FileClaim.needsCopy(entry) || !MandateReview.isShown(ring, batch, slot)) {
        wrong.add(
            "the batch has %s, and %s has no such file%s"
                .formatted(label(slot, entry), directory, copies.hint(entry)));
      }
    }
    if (!wrong.isEmpty()) {
      unknown.forEach(one -> wrong.add("your copy cannot be compared with " + one));
      String verdict =
          whole
              ? "%d of %d files do not match your copies:\n".formatted(wrong.size(), entries.size())
              : "";
      throw new AdminException(
          Reason.INTEGRITY, verdict + some(wrong, whole) + ": nothing is signed");
    }
    if (!unknown.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "your copy cannot be compared with %s: ask the requester to send it as a request of its own"
              .formatted(some(unknown, whole)));
    }
    if (!unconfirmed.isEmpty()) {
      List<String> lines = new ArrayList<>();
      unconfirmed.forEach((detail, first) -> lines.add(first + ": " + detail));
      throw DocumentCheck.unconfirmedText(some(lines, whole));
    }
    List<FollowedIndex> indexes = new ArrayList<>();
    Path top = directory.toRealPath();
    for (Map.Entry<Integer, Path> copy : matching.entrySet()) {
      follower
          .follow(batch.entries().get(copy.getKey()), key.publicKey(), top, copy.getValue())
          .ifPresent(indexes::add);
    }
    return new Confirmed(confirmed, indexes);
  }

  private static String some(List<String> problems, boolean whole) {
    int more = whole ? 0 : Math.max(0, problems.size() - MOST_NAMED);
    return String.join(";\n", problems.subList(0, problems.size() - more))
        + (more > 0 ? ";\nand " + more + " more" : "");
  }

  /**
   * @throws AdminException if an entry would need a copy as a request of its own
   */
  static void requireNoneNeeded(Mandate batch) {
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      boolean large =
          entry.size() == SigningRequest.SIZE_UNKNOWN || entry.size() > Wire.MAX_CONTENT;
      if ((large && entries.get(slot).enclosed().isEmpty()) || FileClaim.needsCopy(entry)) {
        throw new AdminException(
            Reason.LOCAL,
            "only the digest of %s was sent: name the directory of your copies with --document DIR"
                .formatted(label(slot, entry) + ","));
      }
    }
  }

  private static String label(int slot, SigningRequest entry) {
    return "entry " + (slot + 1) + ", " + SafeText.line(SignedPath.orName(entry));
  }
}
