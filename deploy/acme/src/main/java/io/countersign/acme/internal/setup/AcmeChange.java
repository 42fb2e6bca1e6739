package io.countersign.acme.internal.setup;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.policy.ApproverChanges;
import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.policy.NameLimits;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the configuration change of {@code ca acme init}: the issuing key's limits, its validators
 * (machine approvers that check ACME challenges) and the servers. Limits and validators come in one
 * record, so the machines never approve a certificate unvalidated.
 *
 * @param until the end of the machines' cards
 */
record AcmeChange(
    AccessPolicy.Limits limits,
    List<MachineOffer> validators,
    List<JoinRequest> servers,
    Instant until) {
  static final String KEY = "acme";
  static final List<String> PURPOSES = List.of("x509", "crl");
  private static final Map<Bound, String> BOUNDS =
      Map.of(
          Bound.ACME,
          "server",
          Bound.MAX_LIFETIME,
          "90d",
          Bound.MAX_CRL_VALIDITY,
          "7d",
          Bound.MAX_PATH_LENGTH,
          Bound.NO_CA_TEXT);

  /** Returns the limits of a new key, or those that the ring's ACME key has already. */
  static AccessPolicy.Limits limits(Ring ring, List<String> domains, Optional<ServerHost> host) {
    List<String> rules =
        Stream.concat(
                domains.stream().map(domain -> "dns:" + domain),
                host.stream().map(one -> "url:" + one.publisherUrl()))
            .toList();
    LimitChange typed = LimitChange.of(rules, List.of(), BOUNDS, List.of());
    Optional<AccessPolicy.Limits> present = AcmeTerms.of(ring, KEY).map(AcmeTerms::limits);
    if (present.isPresent()) {
      require(
          present.get().permitted().containsAll(typed.permitted()),
          "key acme has other limits than --domain and --host: change them with 'countersign key limits acme'");
      return present.get();
    }
    require(
        ring.key(KEY).isEmpty(),
        "the ring has or had a key acme that is no ACME key: take the single steps of docs/sign/acme.md");
    require(!domains.isEmpty() && host.isPresent(), "a new ACME key needs --domain and --host");
    AccessPolicy.Limits limits =
        new AccessPolicy.Limits(KEY, typed.permitted(), List.of(), typed.bounds());
    String name = host.orElseThrow().name();
    require(
        NameLimits.of(limits).hostProblem(name).isEmpty(),
        "the ACME server could get no certificate for its own name: add --domain " + name);
    return limits;
  }

  /**
   * Returns the number of machines that a site must offer: the issuing key's quorum there, or the
   * admin key's until that exists.
   */
  static int machinesNeeded(Ring ring, String site) {
    return Stream.concat(ring.key(KEY).stream(), Stream.of(ring.swa()))
        .filter(key -> key.record().quorums().containsKey(site))
        .map(key -> ring.quorum(key, site))
        .findFirst()
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL, site + " holds no share yet: finish adding the site first"));
  }

  /**
   * Checks that the offers and servers would give a working record. Call it before any key is made.
   */
  void requireFit(Ring ring) {
    if (ring.key(KEY).isEmpty()) {
      int needed = ring.swa().record().threshold();
      require(
          validators.stream().map(MachineOffer::site).distinct().count() >= needed,
          "a certificate needs validators at %d sites: name their .validator files, which 'countersign ca acme validator' writes"
              .formatted(needed));
    }
    Set<String> names = new HashSet<>();
    for (MachineOffer offer : validators) {
      require(
          offer.enrolments().size() >= machinesNeeded(ring, offer.site()),
          "%s offers fewer machines than its quorum: repeat 'countersign ca acme validator' there"
              .formatted(offer.site()));
      for (EnrolmentFile card : offer.cards()) {
        requireOwnName(ring, card.name(), ApproverChanges.isEnrolled(ring, card), names);
      }
    }
    for (JoinRequest server : servers) {
      require(
          server.role() == Role.REQUESTER,
          server.name() + " is no requester: name the files of 'countersign ca acme servers'");
      requireOwnName(ring, server.name(), PartyChanges.isListed(ring, server), names);
    }
  }

  private static void requireOwnName(Ring ring, String name, boolean isListed, Set<String> seen) {
    require(seen.add(name), "two of the files have " + name + ": give only one");
    require(
        isListed || (ring.party(name).isEmpty() && ring.agent(name).isEmpty()),
        "the ring has or had a member %s with other keys: see 'countersign node replace' for a server, or 'countersign member replace-card' for a machine, whose .enrol file is in keys/ of its node"
            .formatted(name));
  }

  /** Adds what the ring lacks to a change that has the key. Present members keep their rights. */
  RingChange addTo(RingChange change, Ring ring) {
    if (!ring.policy().limits(KEY).equals(limits)) {
      change.policy(policy -> policy.with(limits));
    }
    for (MachineOffer offer : validators) {
      for (EnrolmentFile card : offer.cards()) {
        if (ring.agent(card.name()).isEmpty()) {
          addValidator(change, card, offer.site(), offer.node(ring).name(), PURPOSES, until);
        }
      }
    }
    for (JoinRequest server : servers) {
      if (ring.party(server.name()).isEmpty()) {
        change
            .put(server.party())
            .policy(
                policy -> policy.with(new AccessPolicy.Requester(server.name(), "", List.of(KEY))));
      }
    }
    return change;
  }

  /** Adds a machine that approves only these purposes of the issuing key, at one device. */
  static void addValidator(
      RingChange change,
      EnrolmentFile card,
      String device,
      String node,
      List<String> purposes,
      Instant until) {
    MachineRule rule = new MachineRule(List.of(), List.of(KEY), purposes, List.of(), 0);
    change
        .put(
            new RingRecord.AgentEntry(
                card.name(),
                device,
                node,
                card.enrolment().userKey(),
                until.getEpochSecond(),
                false,
                List.of(KEY)))
        .policy(policy ->
            policy.with(new AccessPolicy.Machine(card.name(), List.of(rule), card.jws())));
  }
}
