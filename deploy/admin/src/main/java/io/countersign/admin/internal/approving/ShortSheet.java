package io.countersign.admin.internal.approving;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.RequestLinks;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.BatchSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Summarizes a release or a large batch on an approver's terminal. A <em>sheet</em> is the
 * description of a request that a person reads before deciding. This one leaves out the files that
 * match the approver's own copies, and shows the verdict, every warning, and every entry that no
 * copy confirms. A line that is the same for all keys is printed once.
 *
 * @param batches the sheet of each batch, with its summary; at least one
 * @param remarks warnings and other rows about the release as a whole
 */
public record ShortSheet(Headline headline, List<Sheet> batches, List<String> remarks) {
  /** A longer sheet may have scrolled away when the question is asked. */
  private static final int SCREEN_ROWS = 24;

  public List<String> lines() {
    SignedRequest first = batches.get(0).asked().signed();
    List<String> lines = new ArrayList<>(headline.rows());
    lines.addAll(FollowedIndex.rows(Sheet.indexes(batches)));
    lines.add(verdict());
    batches.forEach(
        batch -> lines.add("key       " + batch.summary().key() + ": " + summary(batch).formats()));
    long end = batches.stream().mapToLong(batch -> batch.summary().notAfter()).max().orElseThrow();
    lines.add(
        "asked by  " + first.request().requester() + ", valid until " + Instant.ofEpochSecond(end));
    lines.addAll(batches.get(0).linkLines());
    lines.addAll(RequesterLines.of(first));
    List<String> rows = new ArrayList<>(wrapped(lines));
    // A wrapped address could not be clicked.
    RequestLinks.of(first)
        .token()
        .forEach(link -> rows.add("%-9s %s".formatted(link.label(), link.url())));
    rows.addAll(remarks);
    batches.forEach(batch -> rows.addAll(rowsToRead(batch)));
    rows.addAll(merged(Sheet::shortApprovalLines));
    rows.add(Sheet.CLAIMS);
    rows.addAll(merged(batch -> batch.standing().lines()));
    rows.addAll(merged(ShortSheet::unusualState));
    return rows;
  }

  /** Returns the lines that a person reads just before they confirm. */
  public List<String> confirmation() {
    List<String> lines = new ArrayList<>();
    if (lines().size() > SCREEN_ROWS) {
      lines.addAll(headline.rows());
      // Repeat that a batch holds more than files, such as a certificate: it may have scrolled
      // away.
      batches.stream()
          .filter(batch -> !batch.headline().equals(headline) && !rowsToRead(batch).isEmpty())
          .map(batch -> new Headline("Key " + batch.summary().key(), batch.headline().sentence()))
          .forEach(batchHeadline -> lines.addAll(batchHeadline.rows()));
      lines.addAll(FollowedIndex.summaries(Sheet.indexes(batches)));
      lines.add("The sheet is longer than a screen: read it from its top.");
    }
    lines.addAll(
        wrapped(
            batches.stream().min(Comparator.comparing(Sheet::stated)).orElseThrow().checkLines()));
    lines.addAll(merged(batch -> List.of(batch.approvingSentence())));
    return lines;
  }

  private String verdict() {
    int files = total(BatchSummary::files);
    int matched = total(BatchSummary::matched);
    int unseen = total(summary -> summary.unseen().size());
    if (unseen > 0) {
      return "NOT COMPARED: %d of %d files. Name your copies with --document DIR."
          .formatted(unseen, files);
    }
    if (matched < files) {
      return "%d of %d files match your copies. Read the other %d below."
          .formatted(matched, files, files - matched);
    }
    return "%s, by %s. %s"
        .formatted(
            files == 1 ? "The file matches your copy" : "All " + files + " files match your copies",
            batches.stream().allMatch(batch -> summary(batch).byPath()) ? "path" : "name",
            total(summary -> summary.exceptions().size()) > 0
                ? "More is signed: read it below."
                : "--full shows each entry.");
  }

  /** Returns a batch's warnings, and its entries that no copy confirms. */
  private static List<String> rowsToRead(Sheet batch) {
    BatchSummary summary = summary(batch);
    String key = "key " + batch.summary().key() + ": ";
    List<String> rows = new ArrayList<>();
    Stream.concat(batch.nameWarnings().stream(), summary.warnings().stream())
        .forEach(text -> rows.addAll(Review.warningRows(key + text)));
    if (!summary.unseen().isEmpty()) {
      rows.addAll(
          Review.rows(
              "unseen    "
                  + key
                  + BatchSummary.some(summary.unseen())
                  + "; --full shows each entry"));
    }
    if (!summary.exceptions().isEmpty()) {
      rows.addAll(Review.rows("to read   " + key + "no copy confirms all that these entries say"));
      summary.exceptions().forEach(row -> rows.add("  | " + row));
    }
    return rows;
  }

  private static List<String> unusualState(Sheet batch) {
    return batch.summary().state().equals(RequestView.COLLECTING)
        ? List.of()
        : List.of("state     " + batch.summary().progress());
  }

  private List<String> merged(Function<Sheet, List<String>> text) {
    return merged(batches, text);
  }

  /** Returns each distinct line once, with its keys unless it holds for all batches. */
  public static List<String> merged(List<Sheet> batches, Function<Sheet, List<String>> text) {
    Map<String, List<String>> keys = new LinkedHashMap<>();
    for (Sheet batch : batches) {
      text.apply(batch)
          .forEach(line ->
              keys.computeIfAbsent(line, first -> new ArrayList<>()).add(batch.summary().key()));
    }
    List<String> lines = new ArrayList<>();
    keys.forEach((line, names) ->
        lines.add(
            names.size() == batches.size() ? line : line + " (" + ReleaseSheet.keys(names) + ")"));
    return wrapped(lines);
  }

  private static List<String> wrapped(List<String> lines) {
    return lines.stream().flatMap(line -> Review.rows(line).stream()).toList();
  }

  private int total(ToIntFunction<BatchSummary> count) {
    return batches.stream().map(ShortSheet::summary).mapToInt(count).sum();
  }

  private static BatchSummary summary(Sheet batch) {
    return batch.batch().orElseThrow();
  }
}
