package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Summarizes a batch (one request to sign many files) so that it fits on an approver's screen. It
 * only counts the ordinary entries, but keeps every warning and every entry that the approver must
 * read. An entry "matches" if it equals the approver's own copy of the file. All text is safe to
 * display.
 *
 * @param files the number of entries
 * @param matched how many of them match
 * @param unseen the names of those that do not match, and whose content cannot be shown in full
 * @param byPath true if the requester signed a path for every entry
 * @param formats the number of entries for each signature format and set of its parameters
 * @param exceptions the lines that describe each entry that must be read
 */
public record BatchSummary(
    int files,
    int matched,
    List<String> unseen,
    boolean byPath,
    String formats,
    List<String> warnings,
    List<String> exceptions) {

  /**
   * Reviews each entry of a batch, and summarizes the results.
   *
   * @param confirmed the matches with the approver's own copies, by the entry's index
   */
  public static BatchSummary of(Ring ring, Mandate batch, Map<Integer, CopyComparison> confirmed) {
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    Map<String, Integer> formats = new TreeMap<>();
    Map<String, List<String>> namesByWarning = new LinkedHashMap<>();
    List<String> exceptions = new ArrayList<>();
    List<String> unseen = new ArrayList<>();
    for (int slot = 0; slot < entries.size(); slot++) {
      SigningRequest entry = batch.entries().get(slot);
      Optional<Octets> bytes = entries.get(slot).enclosed();
      FileClaim claim = new FileClaim(entry, Optional.ofNullable(confirmed.get(slot)));
      boolean matches = claim.match().isPresent();
      Optional<Review> content =
          bytes
              .map(enclosed -> Reviewer.review(ring, entry, enclosed, /* full= */ true))
              .map(review -> matches ? review.compared() : review);
      String path = SafeText.line(SignedPath.orName(entry));
      String name = path.matches("[\\w./@+-]+") ? path : SafeText.quoted(path);
      Stream.concat(
              MandateReview.nameWarnings("the name", entry).stream(),
              MandateReview.warnings(claim, content).stream())
          .forEach(
              text -> namesByWarning.computeIfAbsent(text, first -> new ArrayList<>()).add(name));
      boolean shown = !matches && MandateReview.isShown(ring, batch, slot);
      boolean signsComment =
          claim.match().filter(match -> match.choices().equals(Prepared.COMMENT_PART)).isPresent();
      boolean hasCustomComment = signsComment && !isDefaultComment(entry, bytes);
      if (shown || !isFile(entry, content) || hasCustomComment) {
        exceptions.addAll(MandateReview.lines(slot, claim, content));
      }
      if (!matches && !shown) {
        unseen.add(name);
      }
      formats.merge(format(claim), 1, Integer::sum);
    }
    List<String> warnings = new ArrayList<>();
    // Without copies, a warning about a format holds for each of its files.
    namesByWarning.forEach((text, names) ->
        warnings.add((confirmed.isEmpty() ? some(names) : String.join(", ", names)) + ": " + text));
    return new BatchSummary(
        entries.size(),
        confirmed.size(),
        unseen,
        batch.entries().stream().allMatch(entry -> SignedPath.of(entry).isPresent()),
        formats.entrySet().stream()
            .map(count -> count.getValue() + " " + count.getKey())
            .collect(Collectors.joining(", ")),
        warnings,
        exceptions);
  }

  /** Lists the first few names, and counts the rest. */
  public static String some(List<String> names) {
    return Headline.some(names, names.size());
  }

  /** Returns true if the batch has more entries than {@link MandateReview} lists. */
  public boolean isLarge() {
    return files > MandateReview.MOST_ENTRIES;
  }

  /** Returns true if an entry signs an ordinary file, and its content is not of some other kind. */
  private static boolean isFile(SigningRequest entry, Optional<Review> content) {
    return RequestKind.of(entry).signsFiles()
        && content
            .flatMap(Review::headline)
            .filter(headline -> !headline.kind().equals(Headline.of(entry).kind()))
            .isEmpty();
  }

  /** Returns true if a minisign entry has the usual trusted comment, which nobody needs to read. */
  private static boolean isDefaultComment(SigningRequest entry, Optional<Octets> bytes) {
    return MinisignFormat.hasDefaultComment(
        bytes.orElse(Octets.EMPTY).toByteArray(), Path.of(NamedFile.nameOf(entry)));
  }

  /**
   * Names an entry's signature format, with the parameters that the requester chose. The key's
   * fingerprint is left out, because the comparison has checked it.
   */
  private static String format(FileClaim claim) {
    SigningRequest entry = claim.request();
    if (claim.match().isEmpty()) {
      return NamedFile.of(entry)
          .map(NamedFile::format)
          .filter(format -> !format.isEmpty())
          .orElse(RequestKind.of(entry) == RequestKind.DOCUMENT ? "raw" : entry.purpose());
    }
    CopyComparison match = claim.match().get();
    String choices =
        new TreeMap<>(match.choices())
            .entrySet().stream()
                .filter(choice -> !choice.getKey().equals(Terms.FINGERPRINT))
                .map(choice ->
                    choice.getKey().equals(Terms.TIME)
                        ? "dated " + choice.getValue().substring(0, choice.getValue().indexOf('T'))
                        : choice.getKey() + " " + SafeText.quoted(choice.getValue()))
                .collect(Collectors.joining(", "));
    return SafeText.line(match.format() + (choices.isEmpty() ? "" : " (" + choices + ")"));
  }
}
