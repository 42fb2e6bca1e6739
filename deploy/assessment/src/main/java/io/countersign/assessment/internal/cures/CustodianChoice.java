package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.protocol.evidence.internal.access.SoleHolders;
import io.countersign.protocol.internal.backup.CopyState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the custodians that {@code status} suggests for a new backup. Custodians are the people
 * whose cards together open it. Their number stays the same if possible, but no choice may let
 * fewer people than before open the backups of a threshold of devices, and so sign alone.
 */
public final class CustodianChoice {
  private record Team(int need, List<String> names) {}

  private final Ring ring;

  /** The custodians that people approved, by party, with those who have left. */
  private final Map<String, Team> approved = new HashMap<>();

  /** The custodians after the choices so far. */
  private final Map<String, Team> planned = new HashMap<>();

  private final Set<String> shortOfSpares = new LinkedHashSet<>();
  private int outsiders;

  public CustodianChoice(Ring ring) {
    this.ring = ring;
    for (CopyState copy : CopyState.all(ring)) {
      if (copy.kind().equals(Custody.Copy.BACKUP) || !approved.containsKey(copy.party())) {
        approved.put(copy.party(), new Team(copy.need(), copy.custodians()));
      }
    }
    planned.putAll(approved);
  }

  /**
   * Returns the custodians for a party's next backup. A placeholder stands for the enrolment of
   * each outsider who is needed to open it.
   *
   * @param model the party's last backup, or another party's as a model
   */
  public List<String> choose(String party, CopyState model) {
    List<String> chosen = new ArrayList<>();
    if (model.party().equals(party)) {
      model.custodians().stream().filter(name -> !isRevoked(name)).forEach(chosen::add);
    }
    Map<String, Team> safest = with(party, model.need(), chosen);
    Map<KeyRecord, Integer> floors = new HashMap<>();
    for (Ring.KeySet key : ring.keysOf(party)) {
      floors.put(
          key.record(), Math.min(acceptedMinimum(key), fewestWhoCanSign(key.record(), safest)));
    }
    for (String name : candidates(model)) {
      if (chosen.size() < model.custodians().size() && !chosen.contains(name)) {
        chosen.add(name);
        Map<String, Team> tried = with(party, model.need(), chosen);
        if (floors.entrySet().stream()
            .anyMatch(one -> fewestWhoCanSign(one.getKey(), tried) < one.getValue())) {
          chosen.remove(name);
        }
      }
    }
    List<String> names = withPlaceholders(model.need(), chosen);
    outsiders += names.size() - chosen.size();
    planned.put(party, new Team(model.need(), names));
    if (names.size() < model.custodians().size()) {
      shortOfSpares.add(party);
    }
    return names;
  }

  /**
   * Returns a clause, after a semicolon, on the spare custodians who were not found; or nothing.
   */
  public String remark() {
    return shortOfSpares.isEmpty()
        ? ""
        : "; no other approver can safely be a spare custodian of %s, so add another person's enrolment to --custodians"
            .formatted(Wording.list(shortOfSpares));
  }

  public boolean isRevoked(String custodian) {
    return ring.agent(custodian).filter(ring::revokes).isPresent();
  }

  /** Returns possible custodians. Roles and console accounts have no card for a command to use. */
  private List<String> candidates(CopyState model) {
    Delegations delegations = ring.policy().delegations();
    Stream<String> people =
        ring.policy().people().stream()
            .map(AccessPolicy.Person::name)
            .filter(
                name -> delegations.role(name).isEmpty() && delegations.servedBy(name).isEmpty());
    return Stream.concat(model.custodians().stream(), people)
        .distinct()
        .filter(name -> !isRevoked(name))
        .toList();
  }

  private List<String> withPlaceholders(int need, List<String> chosen) {
    return Stream.concat(
            chosen.stream(),
            IntStream.range(0, need - chosen.size()).mapToObj(i -> Cures.enrolment(outsiders + i)))
        .toList();
  }

  private Map<String, Team> with(String party, int need, List<String> chosen) {
    Map<String, Team> teams = new HashMap<>(planned);
    teams.put(party, new Team(need, withPlaceholders(need, chosen)));
    return teams;
  }

  /**
   * Returns the smallest number of custodians who could sign alone under the approved backups: now,
   * or before the key's devices last changed.
   */
  private int acceptedMinimum(Ring.KeySet key) {
    KeyRecord before =
        KeyEpochs.former(ring, key).stream()
            .map(Ring.KeySet::record)
            .filter(was -> !was.devices().equals(key.record().devices()))
            .reduce(key.record(), (earlier, later) -> later);
    return Math.min(fewestWhoCanSign(key.record(), approved), fewestWhoCanSign(before, approved));
  }

  /** Returns the fewest custodians who open the copies of t devices; the maximum if none can. */
  private static int fewestWhoCanSign(KeyRecord key, Map<String, Team> teams) {
    Map<String, Integer> needs = new HashMap<>();
    List<SoleHolders.Approver> cards = new ArrayList<>();
    for (KeyRecord.Device device : key.devices()) {
      Team team = teams.get(device.name());
      if (team != null) {
        needs.put(device.name(), team.need());
        team.names().forEach(name -> cards.add(new SoleHolders.Approver(name, device.name(), "")));
      }
    }
    return needs.size() < key.threshold()
        ? Integer.MAX_VALUE
        : SmallestSets.of(key.threshold(), needs, cards).people().size();
  }
}
