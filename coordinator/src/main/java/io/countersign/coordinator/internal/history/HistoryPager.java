package io.countersign.coordinator.internal.history;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.internal.subject.NamedFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes the pages of a search: first the open requests, newest first, then the others, from the
 * last to end. One that ends between two pages can appear twice, but is never missed. A cursor
 * names a request and no row, so another coordinator can continue from it. Not thread-safe.
 */
public final class HistoryPager {
  private static final Pattern CURSOR = Pattern.compile("([oe])([0-9]{1,12})-([0-9a-f]{64})");

  /** The entries of open requests, each valid as long as its view is the same. */
  private final Map<String, Open> open = new HashMap<>();

  private record Open(RequestView view, List<HistoryEntry> rows, List<NamedFile> listed) {
    /** The entries of a batch become requests only after its approval. */
    boolean listsMatch(Call call) {
      return listed.stream().anyMatch(file -> call.matches(rows.getFirst().with(null, file)));
    }
  }

  /** The requests that a caller may see. */
  public static final class Sight {
    /** Of a console's node. */
    public static final Sight ALL =
        new Sight(List.of(), Optional.empty(), (key, requester) -> true);

    private final List<Terms.AnyOf> terms;
    private final Optional<List<String>> onlyKeys;
    private final BiPredicate<String, String> sees;

    private Sight(
        List<Terms.AnyOf> terms,
        Optional<List<String>> onlyKeys,
        BiPredicate<String, String> sees) {
      this.terms = terms;
      this.onlyKeys = onlyKeys;
      this.sees = sees;
    }

    /** Returns true if a key's requests by one requester, or by all if empty, may be seen. */
    public boolean includes(String key, String requester) {
      return sees.test(key, requester);
    }

    /**
     * Refuses a search for a key that the caller cannot see, which would seem to have signed
     * nothing.
     *
     * @param key empty for all that can be seen
     * @throws IllegalArgumentException that lists those keys
     */
    public void requireKey(String key) {
      if (!key.isEmpty() && onlyKeys.filter(keys -> !keys.contains(key)).isPresent()) {
        throw new IllegalArgumentException(
            "this card does not see the requests for key '%s', only those for: %s"
                .formatted(key, String.join(", ", onlyKeys.orElseThrow())));
      }
    }

    public static Sight ofRequester(String name) {
      return new Sight(
          List.of(Terms.field("requester", List.of(name))),
          Optional.empty(),
          (key, requester) -> requester.equals(name));
    }

    /**
     * @param sees tests the key and requester of a request for one of these keys
     */
    public static Sight ofKeys(List<String> keys, BiPredicate<String, String> sees) {
      return new Sight(
          List.of(Terms.field("key", keys)),
          Optional.of(keys),
          sees.and((key, requester) -> keys.contains(key)));
    }
  }

  /**
   * A call for one page.
   *
   * @param after a page's {@code next}, or empty
   */
  public record Call(HistoryQuery query, Sight sight, String after, int limit) {
    /**
     * @throws IllegalArgumentException if {@code after} is malformed
     */
    public Call {
      if (!after.isEmpty() && !CURSOR.matcher(after).matches()) {
        throw new IllegalArgumentException("after must be the value of next in the page before");
      }
    }

    private boolean matches(HistoryEntry entry) {
      return sight.sees.test(entry.key(), entry.requester()) && query.matches(entry);
    }
  }

  HistoryPager() {}

  /**
   * @param views newest first and then by id, from before the indexer caught up
   * @return empty if the history has no request that {@code after} names
   */
  Optional<HistoryPage> page(HistoryIndexer history, List<RequestView> views, Call call)
      throws IOException {
    HistoryStore store = history.store();
    List<RequestView> waiting = views.stream().filter(view -> !view.over()).toList();
    open.keySet().retainAll(waiting.stream().map(RequestView::id).collect(Collectors.toSet()));
    long top = store.size();
    Predicate<HistoryEntry> unseen = _ -> true;
    Matcher cursor = CURSOR.matcher(call.after());
    if (cursor.matches()) {
      long time = Long.parseLong(cursor.group(2));
      String id = cursor.group(3);
      if (cursor.group(1).equals("o")) {
        waiting = waiting.stream().filter(view -> view.accepted() <= time).toList();
        unseen = row -> row.accepted() < time || row.id().compareTo(id) > 0;
      } else {
        Optional<HistoryStore.Row> last =
            store.find(id, time, time).filter(row -> call.matches(history.shown(row.entry())));
        if (last.isEmpty()) {
          return Optional.empty();
        }
        waiting = List.of();
        top = last.get().number();
      }
    }
    List<HistoryEntry> found = ofOpen(history, waiting, unseen, call);
    List<Terms.AnyOf> terms = new ArrayList<>(call.query().terms());
    terms.addAll(call.sight().terms);
    var search = new HistoryStore.Search(terms, call.query().since(), call.query().until());
    store
        .before(
            top,
            search,
            entry -> call.matches(history.shown(entry)),
            call.limit() + 1 - found.size())
        .forEach(row -> found.add(history.shown(row.entry())));
    return Optional.of(
        found.size() > call.limit()
            ? new HistoryPage(found.subList(0, call.limit()), cursor(found.get(call.limit() - 1)))
            : new HistoryPage(found, ""));
  }

  private static String cursor(HistoryEntry entry) {
    return (entry.ended() == 0 ? "o" : "e") + entry.time() + "-" + entry.id();
  }

  /**
   * Returns up to one more than the limit. The rows of one second are in the order of their ids.
   */
  private List<HistoryEntry> ofOpen(
      HistoryIndexer history, List<RequestView> views, Predicate<HistoryEntry> unseen, Call call)
      throws IOException {
    List<HistoryEntry> found = new ArrayList<>();
    for (RequestView view : views) {
      if (found.size() > call.limit() && view.accepted() < found.getLast().accepted()) {
        break;
      }
      if (call.sight().sees.test(view.key(), view.requester()) && call.query().admits(view)) {
        List<HistoryEntry> rows =
            entry(history, view).stream()
                .flatMap(one ->
                    one.rows().stream()
                        .filter(unseen)
                        .map(history::shown)
                        .filter(row -> call.matches(row) || one.listsMatch(call)))
                .toList();
        // If it has just ended, the store may have it already.
        if (!rows.isEmpty()
            && history
                .store()
                .find(view.id(), view.accepted(), Long.MAX_VALUE)
                .filter(row -> row.entry().journalId().equals(view.id()))
                .isEmpty()) {
          found.addAll(rows);
        }
      }
    }
    found.sort(
        Comparator.comparingLong(HistoryEntry::accepted)
            .reversed()
            .thenComparing(HistoryEntry::id));
    return new ArrayList<>(found.subList(0, Math.min(found.size(), call.limit() + 1)));
  }

  private Optional<Open> entry(HistoryIndexer history, RequestView view) throws IOException {
    Open known = open.get(view.id());
    if (known == null || !known.view().equals(view)) {
      // As of the view: an ending that came since then belongs to the store.
      List<RequestEvent> events =
          history.inJournal(view.id()).stream().filter(e -> Entries.endOf(e) == 0).toList();
      if (events.isEmpty()) {
        return Optional.empty();
      }
      known =
          new Open(
              view,
              Entries.rows(HistoryIndexer.entry(view.id(), events, view.state()), events),
              Entries.listed(events));
      open.put(view.id(), known);
    }
    return Optional.of(known);
  }
}
