package io.countersign.coordinator.internal.history;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The filters of a search, all of which must hold. Immutable. */
public final class HistoryQuery {
  private static final String OPEN = "open";
  private static final Set<String> FILTERS =
      Set.of("key", "requester", "approver", "state", "since", "until", "text");
  private static final List<String> STATES =
      List.of(
          OPEN,
          RequestView.SIGNED,
          RequestView.REFUSED,
          RequestView.EXPIRED,
          RequestView.COMPLETED,
          RequestView.COLLECTING,
          RequestView.WAITING,
          RequestView.SIGNING,
          RequestView.APPROVED);
  private static final int LONGEST_TEXT = 256;

  private final Map<String, String> filters = new TreeMap<>();
  private final List<String> words;
  private final long since;
  private final long until;

  /**
   * @param given by the name of the API's parameter; an empty value is no filter
   * @throws IllegalArgumentException if one is unknown or malformed. A misspelt filter must not
   *     widen an audit's answer unnoticed
   */
  public HistoryQuery(Map<String, String> given) {
    given.forEach((name, value) -> {
      require(FILTERS.contains(name), "there is no filter '" + Name.printable(name) + "'");
      if (!value.isBlank()) {
        filters.put(name, value.strip());
      }
    });
    for (String name : List.of("key", "requester", "approver")) {
      require(
          !filters.containsKey(name) || Name.isValid(value(name)),
          name + " must be one name, of a-z, 0-9 and '-'");
    }
    require(
        !filters.containsKey("state") || STATES.contains(value("state")),
        "state must be one of " + String.join(", ", STATES));
    require(
        value("text").length() <= LONGEST_TEXT, "text has at most " + LONGEST_TEXT + " characters");
    this.since = seconds("since", 0);
    this.until = seconds("until", Long.MAX_VALUE);
    require(since <= until, "since must not be later than until");
    this.words = Stream.of(folded(value("text")).split("\\s+")).filter(w -> !w.isEmpty()).toList();
  }

  /**
   * Refuses a name that the ring never had, for which the answer would be that nothing was signed.
   *
   * @throws IllegalArgumentException that lists the ring's names
   */
  public void requireKnownIn(Ring ring) {
    List<String> approvers =
        ring.record().agents().stream().map(RingRecord.AgentEntry::name).distinct().toList();
    Stream<String> parties =
        ring.parties().stream().filter(one -> one.role().submitsRequests()).map(Ring.Party::name);
    // People propose changes under their own names.
    Stream<String> people = approvers.stream().filter(one -> ring.policy().person(one).isPresent());
    requireAmong(ring, "key", ring.keys().stream().map(Ring.KeySet::name).toList());
    requireAmong(ring, "requester", Stream.concat(parties, people).toList());
    requireAmong(ring, "approver", approvers);
  }

  private void requireAmong(Ring ring, String filter, List<String> known) {
    require(
        !filters.containsKey(filter) || known.contains(value(filter)),
        "ring %s never had the %s '%s': name one of %s"
            .formatted(ring.name(), filter, value(filter), String.join(", ", known)));
  }

  private String value(String filter) {
    return filters.getOrDefault(filter, "");
  }

  private long seconds(String filter, long otherwise) {
    require(value(filter).matches("[0-9]{0,12}"), filter + " must be seconds since 1970");
    return filters.containsKey(filter) ? Long.parseLong(value(filter)) : otherwise;
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }

  /** Returns the query string that asks for one page. */
  public String parameters(int limit, String after) {
    Map<String, String> all = new TreeMap<>(filters);
    all.put("limit", Integer.toString(limit));
    if (!after.isEmpty()) {
      all.put("after", after);
    }
    return all.entrySet().stream()
        .map(one -> one.getKey() + "=" + URLEncoder.encode(one.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
  }

  boolean hasWords() {
    return !words.isEmpty();
  }

  long since() {
    return since;
  }

  long until() {
    return until;
  }

  /** Returns false if an open request cannot match, whatever its events say. */
  boolean admits(RequestView open) {
    return is("key", open.key())
        && is("requester", open.requester())
        && (is("state", open.state()) || is("state", OPEN))
        && isInRange(open.accepted());
  }

  boolean matches(HistoryEntry entry) {
    return is("key", entry.key())
        && is("requester", entry.requester())
        && (is("state", entry.state()) || (entry.ended() == 0 && is("state", OPEN)))
        && (!filters.containsKey("approver") || entry.approvers().anyMatch(n -> is("approver", n)))
        && isInRange(entry.time())
        && words.stream().allMatch(word -> has(entry, word));
  }

  private boolean is(String filter, String value) {
    return filters.getOrDefault(filter, value).equals(value);
  }

  private boolean isInRange(long time) {
    return since <= time && time <= until;
  }

  private static boolean has(HistoryEntry entry, String word) {
    return (Terms.isHashPrefix(word) && entry.hashes().anyMatch(hash -> hash.startsWith(word)))
        || entry.texts().anyMatch(text -> folded(text).contains(word));
  }

  /** Returns a text without differences of case and of Unicode form. */
  static String folded(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFKC)
        .toUpperCase(Locale.ROOT)
        .toLowerCase(Locale.ROOT)
        .replace('ς', 'σ'); // A final sigma depends on where the word ends.
  }

  /** Returns what the index can test of this query. */
  List<Terms.AnyOf> terms() {
    List<Terms.AnyOf> terms = new ArrayList<>();
    words.forEach(word -> terms.add(Terms.word(word)));
    for (String field : List.of("approver", "state", "requester", "key")) {
      if (filters.containsKey(field)) {
        terms.add(Terms.field(field, List.of(value(field))));
      }
    }
    return terms;
  }
}
