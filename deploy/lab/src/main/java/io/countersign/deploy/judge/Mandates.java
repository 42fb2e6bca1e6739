package io.countersign.deploy.judge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that a request fits the batch or grant whose approvals it was signed with. */
final class Mandates {
  private final Path documents;

  /** The request that was signed in each slot of a grant. */
  private final Map<String, String> used = new HashMap<>();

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
    Optional<JsonFields> terms = content(id, parent);
    if (terms.isEmpty()) {
      return found(Finding.Kind.UNRECORDED, vote, "the drill lacks the content of the " + what);
    }
    if (!fits(use, slot, parent, terms.get())) {
      return found(
          Finding.Kind.UNQUORATE,
          vote,
          vote.node() + " signed what is not in slot " + slot + " of the " + what);
    }
    if (parent.text("purpose").equals("grant")
        && !used.computeIfAbsent(id + " " + slot, _ -> vote.request()).equals(vote.request())) {
      return found(
          Finding.Kind.DUPLICATE,
          vote,
          "slot " + slot + " of the " + what + " gave two signatures");
    }
    return Optional.empty();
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

  private static boolean fits(JsonFields use, long slot, JsonFields parent, JsonFields terms) {
    if (slot < 0
        || use.text("key").equals(RingFacts.ADMIN_KEY)
        || use.text("purpose").equals("admin")
        || !agree(use, parent, "key", "requester")) {
      return false;
    }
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
