package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reviews a batch as its list, and a grant as what it allows. */
public final class MandateReview {
  static final int MOST_ENTRIES = 20;
  private static final int MOST_WARNINGS = 20;

  private MandateReview() {}

  /**
   * @param confirmed by slot, the matches of a batch's documents with the approver's own copies
   * @param full true to cut nothing
   */
  public static Review of(
      Ring ring, Mandate mandate, Map<Integer, CopyComparison> confirmed, boolean full) {
    return mandate.terms() instanceof Grant grant
        ? grant(grant).warning(KeySignatureReview.ofGrant(ring, grant).stream().toList())
        : batch(ring, mandate, confirmed, full);
  }

  /** Returns true if the sheet of a batch shows the whole meaning of an entry that has no copy. */
  public static boolean isShown(Ring ring, Mandate batch, int slot) {
    SigningRequest entry = batch.entries().get(slot);
    return ((Batch) batch.terms())
        .entries()
        .get(slot)
        .enclosed()
        .filter(bytes ->
            WholeContent.isShown(ring, entry, bytes, Reviewer.review(ring, entry, bytes, true)))
        .isPresent();
  }

  private static Review grant(Grant grant) {
    Page page = new Page(true);
    page.headline(
        "Grant",
        "let %s sign up to %s with key %s"
            .formatted(
                grant.requester(), Plural.count(grant.count(), "unseen document"), grant.key()));
    page.field("who", grant.requester());
    page.field("key", grant.key());
    page.field("may sign", String.join(", ", grant.purposes()));
    page.field("how many", "up to " + grant.count() + " documents");
    page.field("from", Instant.ofEpochSecond(grant.notBefore()));
    page.field("until", Instant.ofEpochSecond(grant.notAfter()));
    page.warn(
        "you will not see the documents: %s chooses them, and nobody is asked again"
            .formatted(grant.requester()));
    return page.finish(Grant.PURPOSE, "a grant: leave to sign without further approval", List.of());
  }

  /**
   * Lists the entries without a match first, and whole. One that is cut from the list has a match,
   * has the choices of a listed one, and still raises its warnings.
   */
  private static Review batch(
      Ring ring, Mandate mandate, Map<Integer, CopyComparison> confirmed, boolean full) {
    List<Batch.Entry> entries = ((Batch) mandate.terms()).entries();
    List<String> body = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    Set<String> kinds = new TreeSet<>();
    List<String> names = new ArrayList<>();
    boolean cut = false;
    Set<Map<String, String>> listedChoices = new HashSet<>();
    int listed = 0;
    int unseen = 0;
    for (int slot :
        IntStream.range(0, entries.size())
            .boxed()
            .sorted(Comparator.comparing(confirmed::containsKey))
            .toList()) {
      SigningRequest entry = mandate.entries().get(slot);
      Optional<Octets> enclosed = entries.get(slot).enclosed();
      FileClaim claim = new FileClaim(entry, Optional.ofNullable(confirmed.get(slot)));
      // A copy confirms only a part of a certificate or a licence.
      boolean whole = full || claim.match().isEmpty() || !RequestKind.of(entry).signsFiles();
      Optional<Review> content =
          enclosed
              .map(bytes -> Reviewer.review(ring, entry, bytes, whole))
              .map(review -> claim.match().isPresent() ? review.compared() : review);
      boolean shown =
          content
              .filter(one -> WholeContent.isShown(ring, entry, enclosed.orElseThrow(), one))
              .isPresent();
      boolean novel =
          claim.match().isPresent() && listedChoices.add(choices(entry, claim.match().get()));
      if (whole || novel || listed < MOST_ENTRIES) {
        listed++;
        body.addAll(lines(slot, claim, content));
        if (!shown && content.filter(Review::cut).isEmpty()) {
          Optional<Review> own =
              claim
                  .match()
                  .flatMap(CopyComparison::text)
                  .map(
                      text -> TextReview.of(text.getBytes(StandardCharsets.UTF_8), new Page(full)));
          own.ifPresent(text -> body.addAll(quoted("your copy: ", text)));
          cut |= own.filter(Review::cut).isPresent();
        }
        cut |= content.filter(Review::cut).isPresent();
      }
      kinds.add(content.flatMap(Review::headline).orElseGet(() -> Headline.of(entry)).kind());
      names.add(
          content
              .flatMap(Review::headline)
              .filter(one -> one.kind().equals(KeySignatureReview.KIND))
              .map(Headline::sentence)
              .orElseGet(() -> Headline.name(NamedFile.nameOf(entry))));
      String which = "entry " + (slot + 1);
      warnings.addAll(nameWarnings("the name of " + which, entry));
      warnings(claim, content).forEach(text -> warnings.add(which + ": " + text));
      unseen += !shown && claim.match().isEmpty() ? 1 : 0;
    }
    if (listed < entries.size()) {
      body.add("... and " + (entries.size() - listed) + " more");
      cut = true;
    }
    int onlyShown = entries.size() - confirmed.size() - unseen;
    if (!confirmed.isEmpty() && onlyShown > 0) {
      warnings.add(
          0,
          "you have no copy of %d of the documents: read them at the top of the list"
              .formatted(onlyShown));
    }
    if (unseen > 0) {
      warnings.add(
          0,
          "%d of the documents are given by name and digest only: check your own copies with --document DIR"
              .formatted(unseen));
    }
    if (!full && warnings.size() > MOST_WARNINGS) {
      int more = warnings.size() - MOST_WARNINGS;
      warnings.subList(MOST_WARNINGS, warnings.size()).clear();
      warnings.add("warnings not listed here: " + more + "; show all entries to read them");
      cut = true;
    }
    String title =
        "a batch of %s".formatted(Plural.count(entries.size(), "document"))
            + (confirmed.isEmpty() ? "" : "; your copies match " + confirmed.size());
    // The headline has room for few entries.
    names.sort(Comparator.comparing(KeySignatureReview::isRoutine));
    return new Review(
        Batch.PURPOSE,
        title,
        List.of(),
        List.copyOf(body),
        List.of(new Review.Item("text", "", String.join("\n", body))),
        cut,
        List.copyOf(warnings),
        Optional.of(headline(kinds, KeySignatureReview.abridged(names))));
  }

  /** Checks each name in an entry's path alone, since directories may be in different scripts. */
  static List<String> nameWarnings(String what, SigningRequest entry) {
    return SignedPath.of(entry)
        .map(path -> Stream.of(path.split("/")))
        .orElseGet(() -> Stream.of(NamedFile.nameOf(entry)))
        .flatMap(name -> SafeText.warnings(what, name).stream())
        .toList();
  }

  /** Returns the warnings about an entry's directory, copy and content. */
  static List<String> warnings(FileClaim claim, Optional<Review> content) {
    List<String> warnings = new ArrayList<>();
    SignedPath.objection(claim.request()).ifPresent(warnings::add);
    claim.match().ifPresent(one -> warnings.addAll(one.warnings()));
    warnings.addAll(
        content.map(Review::warnings).orElseGet(() -> KeySignatureReview.unshown(claim.request())));
    return warnings;
  }

  /** Returns what the requester chose for a matched entry. Signing times count by their day. */
  private static Map<String, String> choices(SigningRequest entry, CopyComparison match) {
    Map<String, String> all = new HashMap<>(match.choices());
    if (all.equals(Prepared.COMMENT_PART)) {
      all.put(Prepared.COMMENT, entry.digest());
    }
    all.computeIfPresent(Terms.TIME, (name, time) -> time.substring(0, time.indexOf('T')));
    all.put("format", match.format());
    return all;
  }

  /** The requester chooses the names, so the kinds come first unless all entries are documents. */
  private static Headline headline(Set<String> kinds, List<String> names) {
    String what =
        kinds.equals(Set.of(Headline.DOCUMENT))
            ? ""
            : Plural.count(names.size(), "item") + " (" + String.join(", ", kinds) + "): ";
    return new Headline("Batch", "sign " + what + Headline.some(names, names.size()));
  }

  /** Only an entry's first row starts at the margin, so no name or content can imitate an entry. */
  static List<String> lines(int slot, FileClaim claim, Optional<Review> content) {
    SigningRequest entry = claim.request();
    String indent = "    ";
    String continued = indent.repeat(2);
    String size = entry.size() < 0 ? "size unknown" : entry.size() + " bytes";
    List<String> lines =
        new ArrayList<>(
            Page.rows((slot + 1) + ". " + SafeText.line(SignedPath.orName(entry)), continued));
    lines.add(indent + entry.purpose() + ", " + size + ", " + entry.alg());
    lines.addAll(Page.rows(indent + entry.digest(), indent));
    if (claim.file().isPresent()) {
      NamedFile file = claim.file().get();
      String label = claim.isConfirmed() ? "file: " : "file, as stated: ";
      lines.addAll(Page.rows(indent + label + FileClaim.facts(file), continued));
      if (!file.sha256().isEmpty()) {
        lines.add(indent + "SHA-256 " + file.sha256());
      }
      lines.addAll(FileClaim.parameters(file));
    }
    if (claim.match().isPresent()) {
      lines.add(indent + "matches your copy");
    }
    content.ifPresent(review -> lines.addAll(quoted("", review)));
    return lines;
  }

  private static List<String> quoted(String label, Review content) {
    List<String> lines =
        new ArrayList<>(Page.rows("    " + label + content.title(), " ".repeat(8)));
    content.body().forEach(row -> lines.addAll(Page.rows("  | " + row, "  | ")));
    return lines;
  }
}
