package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestRing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the full comparison for each key that {@link AffectedKeys} leaves out. */
class AffectedKeysTest extends PeopleRingFixture {
  @Test
  void theFullComparisonFindsNothingForAKeyThatIsLeftOut() {
    handOver();
    RingChange more = person(change(), "dee", "", DEVICES, List.of(SWA));
    person(more, "eve", "", DEVICES, List.of(SWA));
    take(person(more, "fay", "", DEVICES, List.of(MAIN)));
    take(new TestDelegation(people, ring).addRole(change(), "desk", DEVICES, "dee"));
    compareEveryChange();

    // The order gives eve a right that her registrations do not show yet.
    List<Custody.Holder> holders =
        DEVICES.stream().map(d -> new Custody.Holder(d, 2, List.of("ada", "bo", "eve"))).toList();
    take(change().reshare(MAIN, 2, holders));
    compareEveryChange();
  }

  private void compareEveryChange() {
    Configuration before = ring.configuration();
    int leftOut = 0;
    for (Configuration after : changes()) {
      List<KeyRecord> affected = AffectedKeys.of(before, after);
      for (KeyRecord key : after.keyRecords()) {
        if (!AffectedKeys.ignoringExpiry(before, after).contains(key)) {
          assertThat(Widening.of(ring.view(), after, key)).isEmpty();
        }
        if (!affected.contains(key)) {
          leftOut++;
          assertThat(Widening.of(ring.view(), after, key)).isEmpty();
          assertThat(access(after, key)).isEqualTo(access(before, key));
        }
      }
    }
    assertThat(leftOut).isPositive();
  }

  /** Returns all that the quorum rules and the review of a change read about a key. */
  private static List<Object> access(Configuration content, KeyRecord key) {
    Roster roster = Roster.of(content);
    List<AgentEntry> able = roster.able(key.name());
    return List.of(
        able,
        able.stream().map(agent -> content.policy().kind(agent.name())).toList(),
        roster.devices(key).stream()
            .map(device -> List.of(device, roster.at(device, able), content.quorum(key, device)))
            .toList(),
        roster.requesters(key.name()),
        roster.canConsent(key));
  }

  /** Returns single changes, including those that the rules refuse. */
  private List<Configuration> changes() {
    List<RingRecord.PartyEntry> parties = ring.record().parties();
    List<AgentEntry> agents = ring.record().agents();
    AccessPolicy policy = ring.policy();
    List<Configuration> all = new ArrayList<>();
    for (int at = 0; at < agents.size(); at++) {
      for (AgentEntry other : variants(agents.get(at))) {
        all.add(content(parties, replaced(agents, at, other), policy));
        all.add(
            content(parties, Stream.concat(agents.stream(), Stream.of(other)).toList(), policy));
      }
      List<AgentEntry> swapped = new ArrayList<>(agents);
      Collections.swap(swapped, at, agents.size() - 1 - at);
      all.add(content(parties, swapped, policy));
      all.add(content(parties, agents.subList(0, at), policy));
      AccessPolicy.Person person = new AccessPolicy.Person(agents.get(at).name(), "Chair", "", "");
      all.add(content(parties, agents, policy.with(person)));
    }
    for (int at = 0; at < parties.size(); at++) {
      all.add(content(replaced(parties, at, parties.get(at).revokedNow()), agents, policy));
    }
    Stream.of(
            policy.with(quorum(MAIN, "device-1", 3)),
            policy.with(machine("ada")),
            policy.with(new AccessPolicy.Requester(TestRing.VISITOR, "", List.of())),
            policy.withClasses(List.of(new AccessPolicy.LocalClass("staff", "device-1", 2, BOTH))),
            policy.delegations(_ -> Delegations.NONE))
        .forEach(other -> all.add(content(parties, agents, other)));
    return all;
  }

  private static List<AgentEntry> variants(AgentEntry a) {
    return List.of(
        a.revokedNow(),
        a.until(1),
        a.until(a.notAfter() + 1),
        a.until(a.notAfter() + 1).entitled(MAIN, true),
        a.entitled(MAIN, !a.keys().contains(MAIN)),
        a.entitled(SWA, !a.keys().contains(SWA)),
        new AgentEntry(a.name(), a.device(), a.node(), "00", a.notAfter(), false, a.keys()),
        new AgentEntry("new", a.device(), "", a.userKey(), a.notAfter(), false, a.keys()));
  }

  private static <T> List<T> replaced(List<T> entries, int at, T entry) {
    List<T> result = new ArrayList<>(entries);
    result.set(at, entry);
    return result;
  }
}
