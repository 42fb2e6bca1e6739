package io.countersign.deploy.simulate.internal.people;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The simulator's own account of who may approve for the document key under one configuration
 * record. It is written down beside each change, and never read back from the product.
 *
 * @param quorums approvals needed, by device
 * @param requester the person who controls the requester, or empty
 */
public record Roster(
    Map<String, Member> people, Map<String, Integer> quorums, boolean chained, String requester) {
  /**
   * A person who has not been removed.
   *
   * @param card index of their {@link KnownCard}
   */
  public record Member(int card, List<String> devices) {}

  /**
   * An approval that a person signed, whether or not anyone accepted it.
   *
   * @param after the text of the approval that it follows, or empty
   */
  public record Given(
      String text,
      Octets request,
      String person,
      int card,
      String device,
      long issued,
      long expires,
      String after) {}

  /** Returns the people in a fixed order. */
  public List<String> names() {
    return people.keySet().stream().sorted().toList();
  }

  Member member(String name) {
    return Optional.ofNullable(people.get(name)).orElseThrow();
  }

  Roster with(String name, Member member) {
    Map<String, Member> more = new HashMap<>(people);
    more.put(name, member);
    return new Roster(more, quorums, chained, requester);
  }

  Roster without(String name) {
    Map<String, Member> fewer = new HashMap<>(people);
    fewer.remove(name);
    return new Roster(fewer, quorums, chained, requester);
  }

  Roster needing(String device, int quorum) {
    Map<String, Integer> changed = new HashMap<>(quorums);
    changed.put(device, quorum);
    return new Roster(people, changed, chained, requester);
  }

  int quorum(String device) {
    return quorums.getOrDefault(device, Integer.MAX_VALUE);
  }

  /** Returns true if a device has enough people for its quorum. */
  public boolean isStaffed(String device) {
    return names().stream().filter(name -> serves(name, device)).count() >= quorum(device);
  }

  private boolean serves(String name, String device) {
    return people.containsKey(name)
        && member(name).devices().contains(device)
        && !name.equals(requester);
  }

  /**
   * Returns the approvals that count for a request at a device, taking them in the order given.
   *
   * @param at epoch seconds
   */
  List<Given> counted(List<Given> approvals, Octets request, String device, long at) {
    List<Given> counted = new ArrayList<>();
    for (Given one : approvals) {
      String last = counted.isEmpty() ? "" : counted.get(counted.size() - 1).text();
      if (one.request().equals(request)
          && one.device().equals(device)
          && serves(one.person(), device)
          && member(one.person()).card() == one.card()
          && at <= one.expires()
          && counted.stream().noneMatch(other -> other.person().equals(one.person()))
          && (!chained || one.after().equals(last))) {
        counted.add(one);
      }
    }
    return counted;
  }
}
