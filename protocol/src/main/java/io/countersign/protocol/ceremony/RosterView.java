package io.countersign.protocol.ceremony;

import java.util.ArrayList;
import java.util.List;

/**
 * A roster as shown to people, who compare its hash or words aloud.
 *
 * @param hash SHA-256 of the roster's payload, hex
 * @param words the same 256 bits as 16 words ({@link HashWords})
 * @param software SHA-256 of the software that all parties run, hex
 * @param parties one entry for each party and approver
 */
public record RosterView(String hash, List<String> words, String software, List<Party> parties) {
  public RosterView {
    words = List.copyOf(words);
    parties = List.copyOf(parties);
  }

  /**
   * One line of the roster.
   *
   * @param role as in the plan; {@code person} or, for a card on a node, {@code agent} for an
   *     approver
   * @param serial the serial of the identity key or card
   */
  public record Party(String name, String role, String serial) {}

  static RosterView of(Plan plan, Members members, Said roster) {
    List<Party> parties = new ArrayList<>();
    for (Members.Member member : members.all()) {
      parties.add(new Party(member.name(), member.seat().role(), member.identity().serial()));
    }
    for (Plan.Agent agent : plan.distinctAgents()) {
      parties.add(
          new Party(
              agent.name(),
              agent.node().isEmpty() ? "person" : "agent",
              members.agentHolder(agent).serial().hex()));
    }
    return new RosterView(
        roster.hash(),
        HashWords.of(roster.jws().payloadSha256()),
        members.of(plan.lead()).hello().software(),
        parties);
  }
}
