package io.countersign.admin.internal.approving;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.RequestLinks;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The description of a release that an approver reads before deciding: the batches' common origin,
 * each key's files, and then the coordinator's unverified statements.
 *
 * @param batches at least one sheet
 * @param previous from {@link PreviousRound#lines}
 * @param omitted from {@link OmittedCopies#lines}
 */
public record ReleaseSheet(
    ReleaseGroup release, List<Sheet> batches, List<String> previous, List<String> omitted) {

  public List<String> lines() {
    SignedRequest first = batches.get(0).asked().signed();
    List<String> lines = new ArrayList<>(release.headline().rows());
    lines.addAll(FollowedIndex.rows(Sheet.indexes(batches)));
    warnings().forEach(warning -> lines.addAll(Review.warningRows(warning)));
    lines.addAll(RequesterLines.of(first));
    lines.addAll(RequestLinks.of(first).lines());
    lines.add("asked by  " + first.request().requester());
    lines.addAll(batches.get(0).linkLines());
    lines.add(
        "%-9s %s, verified to bind %s"
            .formatted(release.word(), release.id(), keys(release.keys())));
    lines.addAll(scopeLines());
    for (Sheet batch : batches) {
      lines.add("");
      lines.add(
          "key       %s, valid until %s"
              .formatted(key(batch), Instant.ofEpochSecond(batch.summary().notAfter())));
      lines.add("to do     " + batch.headline().sentence());
      lines.addAll(batch.contentLines());
      lines.add("request   " + batch.summary().id());
    }
    lines.add("");
    lines.add(Sheet.CLAIMS);
    byKeys(Sheet::claimedLines)
        .forEach((claims, keys) -> {
          lines.add("for       " + keys(keys));
          lines.addAll(claims);
        });
    return lines;
  }

  private List<String> scopeLines() {
    List<String> lines = new ArrayList<>();
    if (!leftOut().isEmpty()) {
      lines.add("left out  " + keys(leftOut()) + ": not yours to decide, or completed");
    }
    lines.addAll(omitted);
    lines.addAll(previous);
    return lines;
  }

  /** Returns the short form, if every batch was summarized. */
  public Optional<ShortSheet> shortForm() {
    if (batches.stream().anyMatch(one -> one.batch().isEmpty())) {
      return Optional.empty();
    }
    List<String> remarks = new ArrayList<>();
    release.warnings().forEach(warning -> remarks.addAll(Review.warningRows(warning)));
    remarks.addAll(scopeLines());
    return Optional.of(new ShortSheet(release.headline(), batches, remarks));
  }

  /** Returns the lines that a person reads just before they confirm. */
  public List<String> confirmation() {
    List<String> lines = new ArrayList<>(release.headline().rows());
    batches.forEach(batch ->
        lines.addAll(new Headline("Key " + key(batch), batch.headline().sentence()).rows()));
    lines.addAll(FollowedIndex.summaries(Sheet.indexes(batches)));
    lines.addAll(checkLines());
    batches.stream()
        .flatMap(batch -> batch.standing().refusalLines().stream())
        .distinct()
        .forEach(lines::add);
    byKeys(Sheet::approving)
        .forEach((effect, keys) -> lines.add("For " + keys(keys) + ", " + effect + "."));
    return lines;
  }

  /** Says how far the person has checked the least checked batch. */
  public List<String> checkLines() {
    return batches.stream().min(Comparator.comparing(Sheet::stated)).orElseThrow().checkLines();
  }

  public ObjectNode json() {
    return json(batches.stream().map(Sheet::json).toList());
  }

  /** Returns the first batch in the form of any request, with the whole under {@code release}. */
  ObjectNode json(List<ObjectNode> each) {
    ObjectNode json =
        each.get(0)
            .deepCopy()
            .putPOJO("headline", release.headline())
            .putPOJO("warnings", warnings());
    batches.stream()
        .flatMap(batch -> batch.seen().stream())
        .reduce(Seen::weaker)
        .ifPresent(seen -> json.put("seen", seen.label()));
    json.putObject("release")
        .put("id", release.id())
        .put("after", release.after())
        .putPOJO("previous", previous)
        .putPOJO("leftOut", leftOut())
        .putArray("batches")
        .addAll(each);
    return json;
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>(release.warnings());
    batches.forEach(
        batch -> batch.warnings().forEach(text -> warnings.add("key " + key(batch) + ": " + text)));
    return warnings;
  }

  private List<String> leftOut() {
    return release.keys().stream()
        .filter(key -> batches.stream().noneMatch(batch -> key(batch).equals(key)))
        .toList();
  }

  /** Groups the keys by a text, so that a text which holds for several stands once. */
  private <T> Map<T, List<String>> byKeys(Function<Sheet, T> text) {
    Map<T, List<String>> keys = new LinkedHashMap<>();
    batches.forEach(
        batch -> keys.computeIfAbsent(text.apply(batch), _ -> new ArrayList<>()).add(key(batch)));
    return keys;
  }

  private static String key(Sheet batch) {
    return batch.asked().signed().request().key();
  }

  static String keys(List<String> names) {
    return Plural.form(names.size(), "key ", "keys ") + String.join(", ", names);
  }
}
