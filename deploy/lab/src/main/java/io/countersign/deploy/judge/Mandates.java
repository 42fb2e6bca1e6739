package io.countersign.deploy.judge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Checks that a request fits the batch or grant whose approvals it was signed with. */
final class Mandates {
  private final Path documents;

  /** The request that was signed in each slot of a batch or grant. */
  private final Map<String, String> used = new HashMap<>();

  /** The contents that were read, by id. Each entry of a batch needs the whole list. */
  private final Map<String, Optional<JsonFields>> contents = new HashMap<>();

  /**
   * @param documents the directory that has the content of each batch and grant, under its id
   */
  Mandates(Path documents) {
    this.documents = documents;
  }

  /** Returns the signed request whose approvals a vote rests on: its own, or its batch or grant. */
  static String approved(LogLine vote) {
    return vote.body().text(vote.body().has("mandate") ? "mandate" : "signed");
  }

  /** Checks a vote behind a released signature, if it was given under a batch or grant. */
  Optional<Finding> check(LogLine vote) {
    if (!vote.body().has("mandate")) {
      return Optional.empty();
    }
    String id = Crypto.sha256(JsonFields.payload(approved(vote)));
    JsonFields parent = JsonFields.ofJws(approved(vote));
    JsonFields use = JsonFields.ofJws(vote.body().text("signed"));
    long slot = vote.body().number("slot");
    String what = parent.text("purpose") + " " + id;
    Optional<JsonFields> terms = contents.computeIfAbsent(id, _ -> content(id, parent));
    if (terms.isEmpty()) {
      return found(Finding.Kind.UNRECORDED, vote, "the drill lacks the content of the " + what);
    }
    List<SliceLine> lines = SliceLine.allIn(vote);
    boolean sliced = !lines.isEmpty() || use.text("purpose").equals("slice");
    if (!isOwn(use, slot, parent)
        || !(sliced
            ? names(use, id, slot, lines.size()) && areListed(lines, use, slot, parent, terms.get())
            : fits(use, slot, parent, terms.get()))) {
      return found(
          Finding.Kind.UNQUORATE,
          vote,
          "%s signed what is not in %s %d of the %s"
              .formatted(vote.node(), sliced ? "the slots from" : "slot", slot, what));
    }
    List<Long> taken =
        LongStream.range(slot, slot + Math.max(1, lines.size()))
            .filter(one ->
                !used.computeIfAbsent(id + " " + one, _ -> vote.request()).equals(vote.request()))
            .boxed()
            .toList();
    return taken.isEmpty()
        ? Optional.empty()
        : found(
            Finding.Kind.DUPLICATE,
            vote,
            "slot " + taken.getFirst() + " of the " + what + " gave two signatures");
  }

  private static Optional<Finding> found(Finding.Kind kind, LogLine vote, String detail) {
    return Optional.of(new Finding(kind, vote.request(), detail));
  }

  private Optional<JsonFields> content(String id, JsonFields parent) {
    Path file = documents.resolve(id);
    try {
      byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      return Crypto.digest(parent.text("alg"), bytes).equals(parent.text("digest"))
          ? Optional.of(JsonFields.of(new String(bytes, StandardCharsets.UTF_8)))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOwn(JsonFields use, long slot, JsonFields parent) {
    return slot >= 0
        && !use.text("key").equals(RingFacts.ADMIN_KEY)
        && !use.text("purpose").equals("admin")
        && agree(use, parent, "key", "requester");
  }

  /** Returns true if a request is for a slice with these slots. Its name counts them from 1. */
  private static boolean names(JsonFields use, String batch, long first, int count) {
    return count > 1
        && use.text("purpose").equals("slice")
        && use.text("name")
            .equals("entries " + (first + 1) + " to " + (first + count) + " of batch " + batch);
  }

  private static boolean areListed(
      List<SliceLine> lines, JsonFields use, long first, JsonFields parent, JsonFields terms) {
    if (!parent.text("purpose").equals("batch") || !isWithin(use, parent)) {
      return false;
    }
    List<JsonFields> listed = terms.objects("entries");
    return first + lines.size() <= listed.size()
        && IntStream.range(0, lines.size())
            .allMatch(i -> lines.get(i).describes(listed.get((int) first + i)));
  }

  private static boolean fits(JsonFields use, long slot, JsonFields parent, JsonFields terms) {
    return switch (parent.text("purpose")) {
      case "batch" ->
          isWithin(use, parent)
              && slot < terms.objects("entries").size()
              && agree(
                  use,
                  terms.objects("entries").get((int) slot),
                  "digest",
                  "alg",
                  "purpose",
                  "name");
      case "grant" ->
          isWithin(use, terms)
              && slot < terms.number("count")
              && terms.texts("purposes").contains(use.text("purpose"));
      default -> false;
    };
  }

  private static boolean agree(JsonFields one, JsonFields other, String... fields) {
    return Stream.of(fields).allMatch(field -> one.text(field).equals(other.text(field)));
  }

  private static boolean isWithin(JsonFields use, JsonFields period) {
    return use.number("notBefore") >= period.number("notBefore")
        && use.number("notAfter") <= period.number("notAfter");
  }
}
