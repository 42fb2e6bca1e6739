package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.SafeText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Shows how the policies of the crypto service change. A record holds only their hashes, so the
 * caller fetches the texts that {@link #hashes} names. A text with another hash counts as missing.
 * The difference is never cut.
 */
public final class PolicyReview {
  /** The kind of a review that lacks a new policy's text. It must not be approved. */
  public static final String UNSEEN = "unseen-policy";

  /**
   * @param before the hash of the old text; empty if there is none
   */
  private record Replacement(String domain, String before, String after) {}

  /** The part of a line that fits beside its margin. It ends at a space if it can. */
  private static final Pattern ROW = Pattern.compile("(?s)^$|.{1,54}(?: |$)|.{1,54}");

  private final List<Replacement> replacements = new ArrayList<>();

  private PolicyReview() {}

  public static PolicyReview between(Services before, Services after) {
    PolicyReview review = new PolicyReview();
    for (Services.Domain domain : after.domains()) {
      String old = before.domain(domain.name()).map(Services.Domain::policyHash).orElse("");
      if (!domain.policyHash().equals(old)) {
        review.replacements.add(new Replacement(domain.name(), old, domain.policyHash()));
      }
    }
    return review;
  }

  /**
   * @param review the review of the content, which says whether that is a valid record or consent
   */
  public static PolicyReview of(Ring ring, Review review, Octets content) {
    Services now = ring.services();
    return between(
        now,
        switch (review.kind()) {
          case "record" ->
              AdminDocument.proposedConfiguration(content.toByteArray(), ring).policy().services();
          case "consent" ->
              OwnerConsent.read(content.toByteArray(), ring).configuration().policy().services();
          default -> now;
        });
  }

  /** Returns the SHA-256, in hex, of each text that is to be compared. */
  public List<String> hashes() {
    return replacements.stream()
        .flatMap(one -> Stream.of(one.before(), one.after()))
        .filter(hash -> !hash.isEmpty())
        .distinct()
        .toList();
  }

  /** Returns the differences and any warnings as lines of safe text. */
  public List<String> lines(Map<String, Octets> texts) {
    Review alone = addTo(Review.unseen(""), texts);
    return Stream.concat(
            alone.body().stream(), alone.warnings().stream().map(text -> "WARNING: " + text))
        .toList();
  }

  /**
   * @param texts by their hashes, as far as they are available
   */
  public Review addTo(Review review, Map<String, Octets> texts) {
    String kind = review.kind();
    List<Review.Item> items = new ArrayList<>();
    List<String> warnings = new ArrayList<>(review.warnings());
    for (Replacement one : replacements) {
      String policy = "policy of domain " + SafeText.line(one.domain());
      Optional<List<String>> before = verified(texts, one.before());
      Optional<List<String>> after = verified(texts, one.after());
      if (after.isEmpty()) {
        kind = UNSEEN;
        warnings.add(
            "the new %s cannot be shown: the coordinator has no text with its hash. 'countersign service policy FILE' uploads it"
                .formatted(policy));
        continue;
      }
      if (before.isEmpty() && !one.before().isEmpty()) {
        warnings.add(
            "the earlier %s is not available, so removed lines cannot be shown: read all of the new one"
                .formatted(policy));
      }
      String heading = before.isEmpty() ? "The whole new " : "Changes to the ";
      items.add(new Review.Item("note", "", heading + policy + ", checked against the record:"));
      items.add(new Review.Item("text", "", difference(before.orElse(List.of()), after.get())));
    }
    return new Review(
        kind,
        review.title(),
        review.changes(),
        Stream.concat(review.body().stream(), items.stream().flatMap(item -> item.text().lines()))
            .toList(),
        Stream.concat(review.items().stream(), items.stream()).toList(),
        review.cut(),
        warnings,
        review.headline());
  }

  private static Optional<List<String>> verified(Map<String, Octets> texts, String hash) {
    return Optional.ofNullable(texts.get(hash))
        .filter(text -> text.sha256().hex().equals(hash))
        .map(text -> new String(text.toByteArray(), StandardCharsets.UTF_8).lines().toList());
  }

  /** Every row of a folded line repeats its sign, so that no text can pose as another line. */
  private static String difference(List<String> before, List<String> after) {
    List<String> rows = new ArrayList<>();
    for (List<LineDiff.Line> hunk : LineDiff.hunks(before, after)) {
      if (!rows.isEmpty()) {
        rows.add("   ...");
      }
      for (LineDiff.Line line : hunk) {
        String text = SafeText.line(line.text().replace("\t", "  "), Integer.MAX_VALUE);
        String margin = "%s %4d ".formatted(line.sign(), line.number());
        String continued = line.sign() + " ".repeat(10);
        for (Matcher row = ROW.matcher(text); row.find(); margin = continued) {
          rows.addAll(Page.rows(margin + row.group(), continued));
        }
      }
    }
    return rows.isEmpty() ? "only its line ends change" : String.join("\n", rows);
  }
}
