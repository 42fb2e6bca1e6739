package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.file.ReleasePaths;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks a release's checksum lists against its previous round: the earlier release that it names
 * as having signed the listed files. A requester can state any SHA-256 for a file, so a line of a
 * checksum list counts only if the approver's copy has that hash and gives the bytes of a completed
 * batch's entry.
 */
final class PreviousRound {
  private static final int LONGEST_LIST_BYTES = 256 * 1024;
  private static final int LONGEST_NAME = 60;

  /** A file that a batch asks to have signed. */
  record Entry(SigningRequest request, SigningKey signer, KeyFacts key, Optional<Octets> content) {
    String name() {
      return NamedFile.nameOf(request);
    }

    boolean matches(Path copy) throws IOException {
      return CopyComparison.of(request, key, content, copy, approvedEarlier -> true).verdict()
          == CopyComparison.Verdict.MATCHES;
    }
  }

  private final CopyPairing copies;
  private final List<Entry> signed;

  /** The hashes of the matching copies by name, so that repeated lines do not read a file again. */
  private final Map<String, Set<String>> signedHashes = new HashMap<>();

  private PreviousRound(CopyPairing copies, List<Entry> signed) {
    this.copies = copies;
    this.signed = signed;
  }

  /** Returns the entries of that round that the person can verify; none for a first round. */
  static List<Entry> entries(ReleaseBatches batches) throws InterruptedException {
    String id = batches.release().after();
    List<Entry> signed = new ArrayList<>();
    if (!id.isEmpty()) {
      Approver person = batches.parts().get(0).seat().again();
      for (Approver.VerifiedRequest batch : verified(person, id, batches.previous())) {
        signed.addAll(entries(person, batch));
      }
    }
    return signed;
  }

  /** Returns the lines for the sheet; none for a first round. */
  static List<String> lines(ReleaseBatches batches, Optional<Path> directory)
      throws IOException, InterruptedException {
    String id = batches.release().after();
    if (id.isEmpty()) {
      return List.of();
    }
    Approver person = batches.parts().get(0).seat().again();
    List<Approver.VerifiedRequest> earlier = verified(person, id, batches.previous());
    if (earlier.isEmpty()) {
      return List.of("after     release " + id + ", as the requester says; it cannot be verified");
    }
    SignedRequest first = earlier.get(0).signed();
    List<String> lines = new ArrayList<>();
    lines.add("after     release " + id + ": " + ReleaseGroup.headline(first).sentence());
    if (!source(first).equals(source(batches.release().parts().get(0)))) {
      lines.addAll(Review.warningRows("that round has another requester, repository or commit"));
    }
    lines.addAll(hidden(batches.previous(), earlier));
    List<Entry> signed = new ArrayList<>();
    for (Approver.VerifiedRequest batch : earlier) {
      if (batch.shown().view().state().equals(RequestView.COMPLETED)) {
        lines.add(
            "          the coordinator says that it completed for key %s; its signatures are not checked here"
                .formatted(batch.signed().request().key()));
        signed.addAll(entries(person, batch));
      } else {
        lines.addAll(
            Review.warningRows(
                "that round is not completed for key " + batch.signed().request().key()));
      }
    }
    if (directory.isEmpty()) {
      lines.add("          add --document DIR to check a checksum list against that round");
      return List.copyOf(lines);
    }
    if (EarlierResults.areIn(directory.get())) {
      lines.add(
          "          a file in %s counts only if it is that round's result for your copy"
              .formatted(
                  SafeText.line(directory.get().resolve(EarlierResults.DIRECTORY).toString())));
      return List.copyOf(lines);
    }
    PreviousRound round = new PreviousRound(new CopyPairing(directory.get()), signed);
    for (ReleaseBatches.Part part : batches.parts()) {
      for (Entry entry : entries(part.seat(), part.asked())) {
        lines.addAll(round.checksums(entry));
      }
    }
    return List.copyOf(lines);
  }

  /**
   * Names the batches that the person is not shown. That is no warning, because it is usual for a
   * key outside their rights.
   */
  private static List<String> hidden(
      List<SignedRequest> all, List<Approver.VerifiedRequest> shown) {
    return all.stream()
        .filter(part -> shown.stream().noneMatch(one -> one.signed().id().equals(part.id())))
        .map(part ->
            "          the coordinator does not show you its batch for key %s, which may be unsigned"
                .formatted(part.request().key()))
        .toList();
  }

  private static List<String> source(SignedRequest batch) {
    Map<String, String> job = JobFacts.facts(batch);
    return List.of(
        batch.request().requester(),
        job.getOrDefault("repository", ""),
        job.getOrDefault("commit", ""));
  }

  /** Returns the batches that the person may see, if the requests are exactly that release. */
  private static List<Approver.VerifiedRequest> verified(
      Approver person, String id, List<SignedRequest> offered) throws InterruptedException {
    List<Approver.VerifiedRequest> found = new ArrayList<>();
    try {
      for (SignedRequest part : ReleasePart.whole(offered)) {
        if (ReleaseGroup.claim(part).release().equals(id)) {
          new ReleaseFinder(person, Approver::asked).visible(person, part).ifPresent(found::add);
        }
      }
      return List.copyOf(found);
    } catch (EvidenceException unverifiable) {
      return List.of();
    }
  }

  private static List<Entry> entries(Approver person, Approver.VerifiedRequest asked)
      throws InterruptedException {
    if (!asked.shown().content()) {
      return List.of();
    }
    Mandate batch = Mandate.of(asked.signed(), person.content(asked));
    KeyFacts key = DocumentCheck.keyOf(person, asked.signed().request());
    SigningKey signer =
        SigningKey.of(
            person.ring(), person.ring().key(asked.signed().request().key()).orElseThrow());
    List<Batch.Entry> listed = ((Batch) batch.terms()).entries();
    return IntStream.range(0, listed.size())
        .mapToObj(
            slot -> new Entry(batch.entries().get(slot), signer, key, listed.get(slot).enclosed()))
        .toList();
  }

  /** Counts the lines that are files of the previous round, and names all others. */
  private List<String> checksums(Entry entry) throws IOException {
    List<ChecksumList.Line> listed = listOf(entry);
    List<String> rows = new ArrayList<>();
    for (ChecksumList.Line line : listed) {
      if (!isSigned(line)) {
        rows.add(
            "  | line %d is not verified: %s"
                .formatted(line.number(), SafeText.line(line.name(), LONGEST_NAME)));
      }
    }
    if (!listed.isEmpty()) {
      rows.add(
          0,
          "checksums %d of %d lines are files signed in that round, in %s"
              .formatted(
                  listed.size() - rows.size(),
                  listed.size(),
                  SafeText.quoted(SafeText.line(entry.name(), LONGEST_NAME))));
    }
    return rows;
  }

  private List<ChecksumList.Line> listOf(Entry entry) throws IOException {
    for (Path copy : copies.possible(entry.request())) {
      if (Files.size(copy) <= LONGEST_LIST_BYTES) {
        List<ChecksumList.Line> lines =
            ChecksumList.lines(new String(Files.readAllBytes(copy), StandardCharsets.UTF_8));
        if (!lines.isEmpty() && entry.matches(copy)) {
          return lines;
        }
      }
    }
    return List.of();
  }

  private boolean isSigned(ChecksumList.Line line) throws IOException {
    String name = ReleasePaths.name(line.name().substring(line.name().lastIndexOf('/') + 1));
    Set<String> hashes = signedHashes.get(name);
    if (hashes == null) {
      hashes = new HashSet<>();
      for (Entry entry :
          signed.stream().filter(one -> ReleasePaths.name(one.name()).equals(name)).toList()) {
        for (Path copy : copies.possible(entry.request())) {
          if (entry.matches(copy)) {
            hashes.add(DocumentDigests.hash("SHA-256", copy).hex());
          }
        }
      }
      signedHashes.put(name, hashes);
    }
    return hashes.contains(line.sha256());
  }
}
