package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists the ways in which a change widens access to one key. Stored records are judged by it, so
 * what counts is part of record version 3.
 */
final class Widening {
  private final RingView view;
  private final Configuration before;
  private final Configuration after;
  private final KeyRecord record;
  private final String key;
  private final List<String> reasons = new ArrayList<>();

  private Widening(RingView view, Configuration after, KeyRecord record) {
    this.view = view;
    this.before = view.configuration();
    this.after = after;
    this.record = record;
    this.key = record.name();
  }

  /** Returns, by key, a clause for each card that a record of version 4 newly lets request. */
  static Map<String, List<String>> requestingCards(RingView before, Configuration after) {
    List<CardRequests.Right> known =
        Feature.CARD_REQUESTS.in(before.formatVersion)
            ? CardRequests.rights(before.configuration())
            : List.of();
    Map<String, List<String>> clauses = new HashMap<>();
    for (CardRequests.Right right : CardRequests.rights(after)) {
      AccessPolicy.Requester requester = right.requester();
      if (known.stream()
          .noneMatch(old ->
              old.requester().name().equals(requester.name())
                  && old.userKey().equals(right.userKey()))) {
        for (String key : requester.keys()) {
          clauses
              .computeIfAbsent(key, _ -> new ArrayList<>())
              .add(
                  "a card of %s may request as %s".formatted(requester.person(), requester.name()));
        }
      }
    }
    clauses.remove(RingRecord.SWA);
    return clauses;
  }

  /** Returns one clause for each way, or nothing if access stays or narrows. */
  static List<String> of(RingView before, Configuration after, KeyRecord key) {
    Widening widening = new Widening(before, after, key);
    widening.approvers(content -> Roster.of(content).entitled(key.name()));
    if (before.policy.custody().reshare(key.name()).isPresent()
        || after.policy().custody().reshare(key.name()).isPresent()) {
      widening.approvers(content -> CustodyEffects.approvers(content, key.name()));
    }
    widening.delegations();
    widening.requesters();
    widening.services();
    widening.quorums();
    widening.settings();
    widening.classes();
    widening.resharing();
    widening.storage();
    widening.copies();
    widening.reasons.addAll(
        LimitTerms.relaxed(before.policy.limits(key.name()), after.policy().limits(key.name())));
    return widening.reasons.stream().distinct().toList();
  }

  /** Returns a clause for each new build, which gets every key's shares. Counts from version 4. */
  static List<String> builds(RingView before, Configuration after) {
    Software was = before.policy.software();
    Software is = after.policy().software();
    if (is.builds().isEmpty() && !was.builds().isEmpty()) {
      return List.of("its devices may run any build");
    }
    return is.builds().stream()
        .filter(build -> !was.builds().contains(build))
        .filter(build -> !build.tarball().isEmpty() || was.build(build.hash()).isEmpty())
        .map(build -> "its devices may run the build " + Name.printable(build.hash()))
        .toList();
  }

  private void approvers(Function<Configuration, List<RingRecord.AgentEntry>> entitled) {
    Set<List<String>> known = new HashSet<>();
    entitled.apply(before).forEach(agent -> known.add(card(agent)));
    for (RingRecord.AgentEntry agent : entitled.apply(after)) {
      if (known.contains(card(agent))) {
        if (hasWiderRules(agent.name())) {
          reasons.add("the machine " + agent.name() + " gets other rules");
        }
      } else {
        reasons.add(
            "a new card or right lets %s approve at %s".formatted(agent.name(), agent.device()));
      }
    }
  }

  /**
   * A new copy of a held key, a node that serves a key, and a role's new holder or holder's card,
   * are new ways to approve.
   */
  private void delegations() {
    Delegations was = before.policy().delegations();
    Delegations is = after.policy().delegations();
    if (is.equals(was) && is.roles().isEmpty()) {
      return;
    }
    Stream.concat(
            Roster.of(after).entitled(key).stream(), CustodyEffects.approvers(after, key).stream())
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .forEach(name -> {
          for (String node : is.nodesOf(name)) {
            noteIf(!was.nodesOf(name).contains(node), node + " holds the key of " + name);
          }
          is.servedBy(name)
              .filter(node -> !was.trustedBy(name).contains(node))
              .ifPresent(node -> reasons.add(node + " serves the key of " + name));
          Map<String, String> known = holders(before, name);
          holders(after, name)
              .forEach((holder, card) ->
                  noteIf(
                      !card.equals(known.get(holder)),
                      "a new card or right lets %s act as %s".formatted(holder, name)));
        });
  }

  /** Returns the card of each holder of a role; nothing for another approver. */
  private static Map<String, String> holders(Configuration content, String approver) {
    Map<String, String> cards = new TreeMap<>();
    content.policy().delegations().role(approver).stream()
        .flatMap(role -> Roster.of(content).holders(role).stream())
        .forEach(holder -> cards.put(holder.name(), holder.userKey()));
    return cards;
  }

  private static List<String> card(RingRecord.AgentEntry agent) {
    return List.of(agent.name(), agent.device(), agent.node(), agent.userKey());
  }

  /**
   * Only dropping the last rules for the key is sure to narrow: without an earlier rule, requests
   * would pass to a later one with another hourly limit. A rule that demands a build binds the
   * earlier ones too.
   */
  private boolean hasWiderRules(String machine) {
    if (after.policy().machine(machine).isEmpty()) {
      return false;
    }
    if (before.policy().machine(machine).isEmpty()) {
      // Its first rules could let a requester without the right for the key obtain a consent.
      return rules(after, machine).stream()
          .anyMatch(rule -> rule.purposes().contains(Purposes.ADMIN));
    }
    List<MachineRule> was = rules(before, machine);
    List<MachineRule> is = rules(after, machine);
    return is.size() > was.size()
        || !is.equals(was.subList(0, is.size()))
        || (!is.isEmpty()
            && Rebuilders.isRebuilder(before.policy(), machine, key)
            && !Rebuilders.isRebuilder(after.policy(), machine, key));
  }

  /** Returns a machine's rules for the key, without their other keys. */
  private List<MachineRule> rules(Configuration content, String machine) {
    return content.policy().machine(machine).stream()
        .flatMap(entry -> entry.rules().stream())
        .filter(rule -> rule.allowsKey(key))
        .map(r ->
            new MachineRule(
                r.requesters(), List.of(key), r.purposes(), r.names(), r.perHour(), r.rebuilt()))
        .toList();
  }

  private void requesters() {
    List<RingRecord.PartyEntry> known = Roster.of(before).requesters(key);
    for (RingRecord.PartyEntry party : Roster.of(after).requesters(key)) {
      String name = party.name();
      noteIf(
          known.stream()
              .noneMatch(p -> p.name().equals(name) && p.identity().equals(party.identity())),
          "a new identity key or right lets " + name + " submit requests");
      Optional<OidcIdentity> jobs = JobRequests.identity(before.policy(), name);
      noteIf(
          jobs.isPresent() && !jobs.equals(JobRequests.identity(after.policy(), name)),
          "other OIDC tokens identify " + name);
      String person = person(before, name);
      noteIf(
          !person.isEmpty() && !person.equals(person(after, name)),
          person + " counts for the requests of " + name);
    }
    // Without the right for the key, a requester can still ask its machines for their consent.
    for (RingRecord.PartyEntry was : before.record().parties()) {
      noteIf(
          isNamedByRule(was.name())
              && after.record().parties().stream()
                  .noneMatch(is -> is.identity().equals(was.identity())),
          "a new identity key or right lets " + was.name() + " submit requests");
    }
  }

  /**
   * The policy of a domain says which callers reach the key through its services, and any service
   * with the root key can issue their tokens.
   */
  private void services() {
    Services was = before.policy().services();
    Services is = after.policy().services();
    List<RingRecord.PartyEntry> known = Roster.of(before).parties(Role.SERVICE);
    for (RingRecord.PartyEntry user : Roster.of(after).requesters(key)) {
      Services.Domain domain = is.domainOf(user.name()).orElse(null);
      if (domain == null) {
        continue;
      }
      noteIf(
          was.domain(domain.name()).filter(old -> !old.equals(domain)).isPresent(),
          "the services of %s get another policy".formatted(domain.name()));
      for (RingRecord.PartyEntry other : Roster.of(after).parties(Role.SERVICE)) {
        noteIf(
            is.nodes().contains(new Services.Node(other.name(), domain.name()))
                && known.stream().noneMatch(old -> old.identity().equals(other.identity())),
            "%s gets the root key of %s".formatted(other.name(), domain.name()));
      }
    }
  }

  private boolean isNamedByRule(String requester) {
    return after.policy().machines().stream()
        .flatMap(machine -> machine.rules().stream())
        .anyMatch(rule -> rule.allowsKey(key) && rule.requesters().contains(requester));
  }

  private static String person(Configuration content, String requester) {
    return content.policy().requester(requester).map(AccessPolicy.Requester::person).orElse("");
  }

  private void quorums() {
    for (KeyRecord.Device device : record.devices()) {
      int was = before.quorum(record, device.name());
      int is = after.quorum(record, device.name());
      if (is < was) {
        reasons.add("%s needs %d approvals instead of %d".formatted(device.name(), is, was));
      }
    }
  }

  private void settings() {
    AccessPolicy.Key was = view.settings(key);
    AccessPolicy.Key is = after.policy().key(key).orElseGet(() -> view.defaults(key));
    noteIf(is.selfApproval() && !was.selfApproval(), "people count for their own requests");
    noteIf(was.veto() && !is.veto(), "a refusal is no longer a veto");
    noteIf(was.chained() && !is.chained(), "approvals are no longer chained");
    noteIf(was.ownerConsent() && !is.ownerConsent(), "the key's consent is no longer needed");
  }

  private void classes() {
    for (AccessPolicy.LocalClass is : after.policy().classes()) {
      boolean known =
          before
              .policy()
              .localClass(is.name())
              .filter(was -> was.keys().contains(key) && was.device().equals(is.device()))
              .filter(was -> was.quorum() <= is.quorum())
              .isPresent();
      noteIf(
          is.keys().contains(key) && !known,
          "%d people of %s manage the class %s".formatted(is.quorum(), is.device(), is.name()));
    }
  }

  /**
   * A plain refresh gives nobody access. Before version 6 it still needs a consent, except after a
   * restore, because the restored device cannot sign one.
   */
  private void resharing() {
    Custody was = before.policy().custody();
    Custody is = after.policy().custody();
    Custody.Reshare order = is.reshare(key).orElse(null);
    if (order == null || was.reshares().contains(order)) {
      return;
    }
    boolean afterRestore =
        is.restores().stream()
            .skip(was.restores().size())
            .anyMatch(restore -> record.quorums().containsKey(restore.party()));
    boolean plain =
        order.threshold() == record.threshold()
            && order.devices().equals(ReshareOrder.holders(after, record));
    noteIf(
        !(plain && (afterRestore || Feature.ONE_ROUND_REFRESH.in(view.formatVersion))),
        "the key is reshared, for any %d of %s"
            .formatted(
                order.threshold(),
                String.join(", ", order.devices().stream().map(Custody.Holder::device).toList())));
  }

  private void storage() {
    Custody.Storage was = before.policy().custody().storage(key);
    Custody.Storage is = after.policy().custody().storage(key);
    noteIf(
        Custody.Storage.MODES.indexOf(is.unlock()) < Custody.Storage.MODES.indexOf(was.unlock()),
        "its shares are unlocked by %s instead of %s".formatted(is.unlock(), was.unlock()));
    noteIf(is.refreshEvery() != was.refreshEvery(), "its refresh schedule changes");
  }

  /** A copy gives its custodians a share, a machine's card, or a requester's identity. */
  private void copies() {
    if (after.policy().custody().copies().equals(before.policy().custody().copies())) {
      return;
    }
    Set<String> parties = new HashSet<>(record.quorums().keySet());
    for (RingRecord.AgentEntry agent : CustodyEffects.approvers(after, key)) {
      parties.add(agent.device());
      parties.add(agent.node());
    }
    Services services = after.policy().services();
    for (RingRecord.PartyEntry requester : Roster.of(after).requesters(key)) {
      parties.add(requester.name());
      // Every service of a domain can ask for its root key, and so issue the tokens of the others.
      services.nodes().stream()
          .filter(
              node -> services.nodes().contains(new Services.Node(requester.name(), node.domain())))
          .forEach(node -> parties.add(node.name()));
    }
    for (Custody.Copy copy : after.policy().custody().copies()) {
      noteIf(
          (parties.contains(copy.party()) || isNamedByRule(copy.party()))
              && !before.policy().custody().copies().contains(copy),
          "custodians get a %s of %s".formatted(copy.kind(), copy.party()));
    }
  }

  private void noteIf(boolean widens, String reason) {
    if (widens) {
      reasons.add(reason);
    }
  }
}
