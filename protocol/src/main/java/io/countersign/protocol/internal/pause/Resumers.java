package io.countersign.protocol.internal.pause;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides who may end a {@link Pause}, and whether enough of them have signed a {@link Resume}.
 * These are the people who approve for one key. A role's holders count with their own cards.
 * Machine approvers and delegates never count.
 *
 * @param key the admin key, if the administrators resume
 */
public record Resumers(Ring ring, String key, Instant now) {
  /**
   * Returns the people who end a pause under the current record. A key's people and the
   * administrators replace each other when one group has no quorum.
   */
  public static Resumers of(Ring ring, Pause pause, Instant now) {
    Resumers administrators = new Resumers(ring, RingRecord.SWA, now);
    if (!pause.scope().equals(Pause.KEY)
        || (pause.administrator() && administrators.haveQuorum())) {
      return administrators;
    }
    Resumers own = new Resumers(ring, pause.name(), now);
    return own.haveQuorum() ? own : administrators;
  }

  /** Returns the names of those whose cards are in force, sorted. */
  public List<String> people() {
    return seats()
        .map(RingRecord.AgentEntry::name)
        .flatMap(name -> role(name).map(Delegations.Role::holders).orElse(List.of(name)).stream())
        .filter(name ->
            ring.agent(name)
                .filter(card -> !ring.revokes(card) && card.notAfter() >= now.getEpochSecond())
                .isPresent())
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns true if all of the people together could end a pause. */
  public boolean haveQuorum() {
    return suffice(people());
  }

  /** Returns true if the named people form a quorum at a threshold of the key's devices. */
  public boolean suffice(Collection<String> names) {
    Ring.KeySet set = ring.key(key).filter(found -> !found.deleted()).orElse(null);
    if (set == null) {
      return false;
    }
    List<String> present = people().stream().filter(names::contains).toList();
    Roster roster = Roster.of(ring.configuration());
    int devices = 0;
    for (String device : roster.devices(set.record())) {
      List<String> seated =
          seats()
              .filter(seat -> seat.device().equals(device))
              .map(RingRecord.AgentEntry::name)
              .filter(name -> present.contains(name) || role(name).isPresent())
              .toList();
      if (roster.distinct(seated, holder -> present.contains(holder.name()))
          >= ring.quorum(set, device)) {
        devices++;
      }
    }
    return devices >= set.record().threshold();
  }

  /** Returns, by person, the latest of the signed {@link Resume}s that counts for a pause. */
  public Map<String, String> counting(String pause, Collection<String> statements) {
    List<String> people = people();
    Map<String, String> counting = new TreeMap<>();
    for (String text : statements) {
      signer(pause, text).filter(people::contains).ifPresent(person -> counting.put(person, text));
    }
    return counting;
  }

  private Optional<String> signer(String pause, String text) {
    try {
      return Optional.of(Resume.verified(text, ring))
          .filter(read -> read.pauses().contains(pause))
          .map(Resume::person);
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }

  private Stream<RingRecord.AgentEntry> seats() {
    return ring.record().agentsFor(key).stream()
        .filter(seat -> !seat.revoked() && ring.policy().kind(seat.name()) == AgentKind.PERSON);
  }

  private Optional<Delegations.Role> role(String name) {
    return ring.policy().delegations().role(name);
  }
}
