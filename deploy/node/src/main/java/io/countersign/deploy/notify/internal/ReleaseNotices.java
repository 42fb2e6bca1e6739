package io.countersign.deploy.notify.internal;

import io.countersign.coordinator.internal.notice.Announcement;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Groups the notifications about a release (files approved together, in one batch request for each
 * key), so that approvers get one message. A batch that claims to be part of a release can delay
 * its notice, but never suppress it: a group that stays incomplete is sent as it is, and names each
 * of its requests. Not thread-safe.
 */
final class ReleaseNotices {
  /**
   * A notice about one request.
   *
   * @param announcement present if the request waits
   */
  record Draft(SignedRequest request, Notice notice, Optional<Announcement> announcement) {}

  private final Map<List<Object>, List<Draft>> held = new LinkedHashMap<>();
  private final Consumer<List<Object>> timer;

  /**
   * @param timer gets the key of each new group, and must pass it to {@link #due} later
   */
  ReleaseNotices(Consumer<List<Object>> timer) {
    this.timer = timer;
  }

  /** Takes a draft, and returns the groups to send now, each as one notice. */
  List<List<Draft>> add(Draft draft) {
    Optional<List<Object>> release = ReleaseGroup.group(draft.request());
    if (release.isEmpty()) {
      return List.of(List.of(draft));
    }
    Notice notice = draft.notice();
    if (notice.event().equals(Notice.ENDED)) {
      held.values()
          .forEach(group ->
              group.removeIf(one ->
                  one.announcement().isPresent()
                      && one.request().id().equals(draft.request().id())));
    }
    List<Object> key =
        List.of(
            release.get(),
            notice.event(),
            draft.announcement().map(Announcement::reminder),
            notice.outcome(),
            notice.refusedBy(),
            notice.reason());
    if (!held.containsKey(key)) {
      timer.accept(key);
    }
    List<Draft> group = held.computeIfAbsent(key, _ -> new ArrayList<>());
    group.add(draft);
    return requests(group).size() < ReleaseGroup.claim(draft.request()).count()
        ? List.of()
        : due(key);
  }

  /** Ends the wait of a group. Batches that cannot be one release get a notice each. */
  List<List<Draft>> due(List<Object> key) {
    List<Draft> group = held.remove(key);
    if (group == null || group.isEmpty()) {
      return List.of();
    }
    group.sort(Comparator.comparingInt(one -> ReleaseGroup.claim(one.request()).position()));
    return mayBeOne(requests(group)) ? List.of(group) : group.stream().map(List::of).toList();
  }

  /** Ends every wait. */
  List<List<Draft>> drain() {
    return List.copyOf(held.keySet()).stream().flatMap(key -> due(key).stream()).toList();
  }

  /** A batch that needs no people is never announced, so an incomplete group may be honest. */
  private static boolean mayBeOne(List<SignedRequest> batches) {
    if (batches.size() < ReleaseGroup.claim(batches.get(0)).count()) {
      return batches.stream().map(ReleaseGroup::claim).distinct().count() == batches.size();
    }
    try {
      return !ReleasePart.whole(batches).isEmpty();
    } catch (EvidenceException unbound) {
      return false;
    }
  }

  private static List<SignedRequest> requests(List<Draft> group) {
    Map<Octets, SignedRequest> byId = new LinkedHashMap<>();
    group.forEach(one -> byId.put(one.request().id(), one.request()));
    return List.copyOf(byId.values());
  }

  /** Returns the notice of a group. Each person's link leads to a batch that they can open. */
  static Notice joined(List<Draft> group) {
    Draft first = group.get(0);
    if (ReleaseGroup.group(first.request()).isEmpty()) {
      return first.notice();
    }
    Set<String> people = new TreeSet<>();
    Map<String, String> links = new TreeMap<>();
    Map<String, String> batches = new LinkedHashMap<>();
    for (Draft one : group) {
      people.addAll(one.notice().people());
      one.notice().links().forEach(links::putIfAbsent);
      batches.put(one.notice().request(), one.notice().key());
    }
    int count = ReleaseGroup.claim(first.request()).count();
    String extent =
        batches.size() < count ? ", %d of %d batches".formatted(batches.size(), count) : "";
    return first
        .notice()
        .ofRelease(
            ReleaseGroup.withKinds(
                ReleaseGroup.headline(first.request()).text() + extent,
                group.stream().map(one -> one.notice().summary())),
            List.copyOf(people),
            links,
            batches);
  }
}
