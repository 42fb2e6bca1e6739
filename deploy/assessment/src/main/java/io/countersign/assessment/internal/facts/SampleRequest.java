package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A hypothetical request, used to predict whether a key can still get enough approvals. It holds a
 * requester who may ask, and the approvers who would not count, such as the requester's own person.
 * Both follow from the rules that devices apply: {@link RequesterRights} and {@link Quorum}.
 *
 * @param barred the approvers and role holders who do not count
 */
public record SampleRequest(String requester, Set<String> barred) {
  /** A request for which every approver counts, whether or not anybody could make it. */
  public static final SampleRequest IDEAL = new SampleRequest("", Set.of());

  /** Bounds the work for a ring with many name patterns. */
  private static final int MOST_PAIRS = 64;

  /**
   * Returns the samples for a key's own purposes, those that bar the fewest first. There are none
   * if nobody may ask.
   *
   * @param version the ring's record version
   */
  public static List<SampleRequest> of(Configuration content, int version, KeyRecord key) {
    return of(content, version, key, request -> true);
  }

  /** Returns the samples among the requests that a filter admits, as during a pause. */
  public static List<SampleRequest> of(
      Configuration content, int version, KeyRecord key, Predicate<SigningRequest> admitted) {
    List<String> purposes = new ArrayList<>(key.purposes().names());
    if (purposes.stream().map(RequestKind::of).anyMatch(RequestKind::isCoverable)) {
      purposes.add(RequestKind.GRANT.purpose());
    }
    return search(content, version, key.name(), purposes, admitted);
  }

  /** Returns the samples for {@code key unlock}. */
  public static List<SampleRequest> ofUnlock(Ring ring, String key) {
    return search(
        ring.configuration(), ring.formatVersion(), key, List.of(Purposes.UNLOCK), any -> true);
  }

  /** Returns how many of some approvers count together, with only the usable people and cards. */
  public int count(Roster roster, Collection<String> approvers, Predicate<String> usable) {
    Predicate<String> counts = usable.and(name -> !barred.contains(name));
    return usable.test(requester)
        ? roster.distinct(
            approvers.stream().filter(counts).toList(), holder -> counts.test(holder.name()))
        : 0;
  }

  private static List<SampleRequest> search(
      Configuration content,
      int version,
      String key,
      List<String> purposes,
      Predicate<SigningRequest> admitted) {
    AccessPolicy policy = content.policy();
    Roster roster = Roster.of(content);
    List<String> machines =
        roster.entitled(key).stream()
            .map(RingRecord.AgentEntry::name)
            .filter(name -> policy.kind(name) == AgentKind.MACHINE)
            .distinct()
            .toList();
    List<String> requesters =
        new ArrayList<>(roster.requesters(key).stream().map(RingRecord.PartyEntry::name).toList());
    boolean admin = key.equals(RingRecord.SWA);
    boolean unlock = purposes.contains(Purposes.UNLOCK);
    if ((admin || unlock) && Feature.CARD_PROPOSALS.in(version)) {
      requesters.addAll(proposers(roster, policy));
    }
    RingRecord record = content.record();
    List<String> documents =
        admin && !unlock
            ? List.of(Renewal.ordinaryName(record.sequence() + 1, record.ring()))
            : documentNames(policy, key);
    Set<SampleRequest> found = new LinkedHashSet<>();
    for (String requester : requesters) {
      purposes.stream()
          .flatMap(
              purpose -> documents.stream().flatMap(name -> request(key, purpose, name, requester)))
          .filter(admitted.and(request -> RequesterRights.allow(policy, request)))
          .forEach(request -> found.add(judge(policy, machines, request)));
      // Stops at a sample for which every approver counts, because no sample can be better.
      // If the requester is a person, the search goes on: that person may lose their card, and the
      // key then depends on the other requesters.
      SampleRequest ideal = new SampleRequest(requester, Set.of());
      if (found.contains(ideal) && policy.person(requester).isEmpty()) {
        return List.of(ideal);
      }
    }
    return found.stream().sorted(Comparator.comparingInt(one -> one.barred.size())).toList();
  }

  private static List<String> proposers(Roster roster, AccessPolicy policy) {
    return roster.entitled(RingRecord.SWA).stream()
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .filter(
            name -> policy.person(name).isPresent() && policy.delegations().role(name).isEmpty())
        .toList();
  }

  /** Returns a request's sample. Only machines and the requester's own person can be barred. */
  private static SampleRequest judge(
      AccessPolicy policy, List<String> machines, SigningRequest request) {
    String requester = request.requester();
    String person =
        policy.requester(requester).map(AccessPolicy.Requester::person).orElse(requester);
    return new SampleRequest(
        requester,
        Stream.concat(
                machines.stream(), policy.person(person).map(AccessPolicy.Person::name).stream())
            .filter(name -> !Quorum.counts(policy, request, name))
            .collect(Collectors.toUnmodifiableSet()));
  }

  /**
   * Returns names that match the machines' patterns, singly and in pairs. A pattern matches its own
   * text, and also with another pattern in place of its star.
   */
  private static List<String> documentNames(AccessPolicy policy, String key) {
    List<String> patterns =
        policy.machines().stream()
            .flatMap(machine -> machine.rules().stream())
            .filter(rule -> rule.allowsKey(key))
            .flatMap(rule -> rule.names().stream())
            .distinct()
            .toList();
    Stream<String> paired =
        patterns.stream()
            .flatMap(outer -> patterns.stream().map(inner -> outer.replace("*", inner)))
            .limit(MOST_PAIRS);
    return Stream.of(Stream.of("document"), patterns.stream(), paired)
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  /** Returns the request, or none if no document can have that name. */
  private static Stream<SigningRequest> request(
      String key, String purpose, String name, String requester) {
    try {
      return Stream.of(
          new SigningRequest(
              SigningRequest.VERSION,
              key,
              purpose,
              AdminDocument.ALGORITHM.label(),
              SigningRequest.MODE_ANY,
              "00".repeat(AdminDocument.ALGORITHM.digestLength()),
              0,
              name,
              SigningRequest.FORM_CONTENT,
              requester,
              1,
              2,
              "00".repeat(16)));
    } catch (EvidenceException impossible) {
      return Stream.empty();
    }
  }
}
