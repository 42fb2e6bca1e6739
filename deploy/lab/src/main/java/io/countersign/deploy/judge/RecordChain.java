package io.countersign.deploy.judge;

import io.countersign.deploy.judge.Finding.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The ring's configuration after each of its records, as docs/reference/formats.md describes them.
 * Each record must name its predecessor, be signed by the admin key, and pass {@link RecordRules}.
 * The chain ends before the first that does not.
 */
final class RecordChain {
  private static final int LATEST_VERSION = 6;
  private static final List<String> MEMBERS = List.of("parties", "agents", "keys");

  /** The lists of the policy that the judge reads, with their place in a record or a change. */
  private static final Map<String, String> POLICY =
      Map.of(
          "settings",
          "policy.keys",
          "restores",
          "policy.custody.restores",
          "orders",
          "policy.custody.reshares",
          "roles",
          "policy.delegations.roles",
          "ended",
          "policy.delegations.revoked");

  private final List<RingFacts> records = new ArrayList<>();
  private final Map<String, List<JsonFields>> lists = new HashMap<>();

  /**
   * The number of each record, by both digests that a request can state for what the admin key
   * signed.
   */
  private final Map<String, Integer> numbers = new HashMap<>();

  /** The parts so far of a change that spans several records. */
  private String parts = "";

  private RecordChain() {}

  /** Reads {@code ring.jws}, and {@code records/000001.jws} and so on if there are any. */
  static RecordChain read(Path folder, List<Finding> findings) throws IOException {
    RecordChain chain = new RecordChain();
    chain.begin(Files.readString(folder.resolve("ring.jws")));
    for (int number = 1; ; number++) {
      Path file = folder.resolve("records").resolve("%06d.jws".formatted(number));
      if (!Files.exists(file)) {
        return chain;
      }
      // Owner consents may follow a tilde. The judge does not check them.
      String objection = chain.append(Files.readString(file).strip().split("~", 2)[0]);
      if (!objection.isEmpty()) {
        findings.add(new Finding(Kind.UNVERIFIED, "", "record " + number + " " + objection));
        return chain;
      }
    }
  }

  private void begin(String jws) {
    JsonFields record = JsonFields.ofJws(jws);
    requireKnownVersion(record);
    replace(record);
    POLICY.forEach(
        (name, path) -> record.at(path).ifPresent(all -> lists.put(name, JsonFields.entries(all))));
    records.add(RingFacts.of(Crypto.sha256(JsonFields.payload(jws)), lists));
  }

  private void replace(JsonFields record) {
    MEMBERS.forEach(list -> lists.put(list, record.objects(list)));
  }

  /** Appends a record, or returns what is wrong with it. */
  private String append(String jws) {
    RingFacts before = last();
    JsonFields record = JsonFields.ofJws(jws);
    if (record.number("sequence") != records.size()
        || !record.text("previous").equals(before.hash())) {
      return "does not follow the one before it";
    }
    if (before.key(RingFacts.ADMIN_KEY).publicKeys().stream()
        .noneMatch(key -> Crypto.isSigned(key, jws))) {
      return "is not signed by the admin key";
    }
    requireKnownVersion(record);
    if (record.number("v") == 1) {
      replace(record);
    } else if (!add(record)) {
      return "does not continue the change before it";
    }
    RingFacts after = RingFacts.of(Crypto.sha256(JsonFields.payload(jws)), lists);
    Optional<String> objection = RecordRules.ofAny(before, after);
    if (objection.isEmpty()) {
      String signed = jws.substring(0, jws.lastIndexOf('.'));
      for (String algorithm : List.of("SHA256", "Ed25519")) {
        numbers.put(
            Crypto.digest(algorithm, signed.getBytes(StandardCharsets.US_ASCII)), records.size());
      }
      records.add(after);
    }
    return objection.orElse("");
  }

  /** Takes one part of a change, and applies the change if that completes it. */
  private boolean add(JsonFields record) {
    long offset = record.number("offset");
    if (offset != 0 && offset != parts.length()) {
      return false;
    }
    parts = parts.substring(0, (int) offset) + record.text("changes");
    if (parts.length() == record.number("length")) {
      JsonFields changes = JsonFields.of(parts);
      parts = "";
      JsonFields members = record.number("v") == 2 ? changes : changes.object("record");
      MEMBERS.forEach(list -> edit(list, members.object(list)));
      POLICY.forEach(
          (name, path) -> changes.at(path).ifPresent(edits -> edit(name, JsonFields.entry(edits))));
    }
    return true;
  }

  private void edit(String name, JsonFields edits) {
    List<JsonFields> before = lists.getOrDefault(name, List.of());
    List<JsonFields> after =
        new ArrayList<>(before.subList(0, (int) Math.min(before.size(), edits.number("size"))));
    for (JsonFields edit : edits.objects("set")) {
      int at = (int) edit.number("at");
      JsonFields entry = JsonFields.entry(edit.at("entry").orElseThrow());
      if (at >= after.size()) {
        after.add(entry);
      } else if (entry.has("families") && entry.objects("families").isEmpty()) {
        after.set(at, entry.with("families", after.get(at)));
      } else {
        after.set(at, entry);
      }
    }
    lists.put(name, after);
  }

  private static void requireKnownVersion(JsonFields record) {
    if (record.number("v") > LATEST_VERSION) {
      throw new IllegalArgumentException(
          "a record has version "
              + record.number("v")
              + ": use the judge of the release that wrote it");
    }
  }

  /**
   * Returns what a record does beyond carrying out orders, if the chain has one with this digest.
   */
  Optional<String> beyondOrders(String digest) {
    return Optional.ofNullable(numbers.get(digest))
        .flatMap(number ->
            RecordRules.ofAutomatic(at(number - 1L), at(number))
                .map(does -> "record " + number + " " + does));
  }

  RingFacts last() {
    return records.get(records.size() - 1);
  }

  /** Returns true if the chain has this record. */
  boolean has(long sequence, String hash) {
    return sequence < records.size() && at(sequence).hash().equals(hash);
  }

  /** Returns the configuration after a record, or the nearest that the chain has. */
  RingFacts at(long sequence) {
    return records.get((int) Math.max(0, Math.min(sequence, records.size() - 1)));
  }
}
