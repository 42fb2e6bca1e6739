package io.countersign.protocol.evidence.internal.change;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes local changes: configuration records that only manage the members of one {@link
 * AccessPolicy.LocalClass}. Every device accepts the quorum of that class's device for such a
 * record. The admin key still signs it, so records stay in one strict sequence (I3).
 *
 * <p>As with a {@link Renewal}, the request declares this by its name, and no device votes unless
 * {@code ProposedRecord} confirms the declaration.
 */
public final class LocalChange {
  private static final Pattern NAME = Pattern.compile("local-[0-9]+-class-(.+)");

  private LocalChange() {}

  /** Returns the name of the request for a record that manages a class. */
  public static String requestName(long sequence, String localClass) {
    return "local-" + sequence + "-class-" + localClass;
  }

  /** Returns the class that a request declares it manages, if the ring has that class. */
  public static Optional<AccessPolicy.LocalClass> declared(Ring ring, SigningRequest request) {
    if (!request.key().equals(RingRecord.SWA)) {
      return Optional.empty();
    }
    Matcher name = NAME.matcher(request.name());
    return name.matches() ? ring.policy().localClass(name.group(1)) : Optional.empty();
  }

  /** Returns why a valid successor is not a local change of a class, or empty if it is one. */
  public static Optional<String> objection(
      Configuration before, Configuration after, AccessPolicy.LocalClass managed) {
    RingRecord last = before.record();
    RingRecord next = after.record();
    if (!next.parties().equals(last.parties())
        || !next.keys().equals(last.keys())
        || !next.guards().equals(last.guards())
        || !withoutPeople(after.policy()).equals(withoutPeople(before.policy()))) {
      return Optional.of("it changes more than people");
    }
    List<String> touched =
        next.agents().stream()
            .map(RingRecord.AgentEntry::name)
            .distinct()
            .filter(name ->
                !entries(after, name).equals(entries(before, name))
                    || !after.policy().person(name).equals(before.policy().person(name)))
            .toList();
    if (touched.isEmpty()) {
      return Optional.of("it changes nobody");
    }
    return touched.stream()
        .filter(name ->
            !isMember(after, name, managed)
                || !(entries(before, name).isEmpty() || isMember(before, name, managed)))
        .findFirst()
        .map(name ->
            "%s is not a person of that class who serves only %s and only the class's keys"
                .formatted(name, managed.device()));
  }

  private static boolean isMember(
      Configuration content, String name, AccessPolicy.LocalClass managed) {
    return content
            .policy()
            .person(name)
            .filter(p -> p.agentClass().equals(managed.name()))
            .isPresent()
        && entries(content, name).stream()
            .allMatch(
                a -> a.device().equals(managed.device()) && managed.keys().containsAll(a.keys()))
        && content.policy().custody().reshares().stream()
            .filter(order -> !managed.keys().contains(order.key()))
            .flatMap(order -> order.devices().stream())
            .noneMatch(holder -> holder.approvers().contains(name));
  }

  private static List<RingRecord.AgentEntry> entries(Configuration content, String name) {
    return content.record().agents().stream().filter(a -> a.name().equals(name)).toList();
  }

  private static AccessPolicy withoutPeople(AccessPolicy policy) {
    return new AccessPolicy(
        List.of(),
        policy.machines(),
        policy.requesters(),
        policy.keys(),
        policy.manufacturers(),
        policy.classes(),
        policy.limits(),
        policy.custody(),
        policy.delegations(),
        policy.services(),
        policy.software());
  }
}
