package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.internal.access.LookAlikes;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.access.SoleHolders;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules for a record of version 3 that apply only before it is signed. They rest on heuristics
 * or on the JDK's certificate checks, which may change, or are younger than that version. So stored
 * records are exempt.
 */
final class ProposalRules {
  private static final int MAX_ADDRESS = 259;
  private static final int MAX_PORT = 65535;
  private static final Pattern ADDRESS =
      Pattern.compile("[A-Za-z0-9._:%\\[\\]-]+:([1-9][0-9]{0,4})");

  private ProposalRules() {}

  /**
   * @throws EvidenceException {@code ring-record:change}, {@code ring-record:manufacturer}
   */
  static void check(RingView before, RingView next) {
    List<String> added = new ArrayList<>(names(next));
    added.removeAll(Set.copyOf(names(before)));
    Optional<String> alike = LookAlikes.problem(added, names(next));
    require(alike.isEmpty(), alike.orElse(""));
    next.parties.values().forEach(party -> checkAddress(before, next, party));
    require(
        Feature.URL_AND_UPN_RULES.in(next.formatVersion) || !LimitTerms.needVersion4(next.policy),
        "a url: or upn: rule needs a record of version 4, because release 0.2.0 cannot read it");
    ModelRules.checkProposal(before, next);
    checkCardModels(before, next);
    checkDeviceModels(before, next);
    checkStandbys(before, next);
    checkHeldKeys(before, next);
    Configuration content = next.configuration();
    content.keyRecords().forEach(key -> checkNobodySignsAlone(before, content, key));
    for (Custody.Reshare order : OrderRules.added(before, next)) {
      Configuration projected = OrderRules.projected(next, List.of(order));
      checkNobodySignsAlone(before, projected, projected.key(order.key()).orElseThrow());
    }
  }

  private static List<String> names(RingView view) {
    return Stream.concat(view.parties.keySet().stream(), view.agents.keySet().stream()).toList();
  }

  private static void checkAddress(RingView before, RingView next, Ring.Party party) {
    Ring.Party was = before.parties.get(party.name());
    String address = party.address();
    if (was != null && was.address().equals(address)) {
      return;
    }
    if (party.role() == Role.REQUESTER) {
      require(address.isEmpty(), "the requester " + party.name() + " takes no address");
      return;
    }
    require(
        isAddress(address),
        "the address of %s must be HOST:PORT, got '%s'"
            .formatted(party.name(), Name.printable(address)));
    boolean succeeds =
        party.role() == Role.DEVICE
            && before.parties.values().stream()
                .anyMatch(
                    p -> p.role() == Role.DEVICE && !p.revoked() && p.address().equals(address));
    for (Ring.Party other : next.parties.values()) {
      boolean shared =
          !other.name().equals(party.name())
              && other.address().equalsIgnoreCase(address)
              && usesUdp(other) == usesUdp(party);
      // Coordinators keep the address of a revoked node out of the cluster, unless it is handed on.
      require(
          !shared || (other.revoked() && (usesUdp(other) || succeeds)),
          "%s would have the address of %s%s: choose another"
              .formatted(party.name(), other.revoked() ? "the revoked node " : "", other.name()));
    }
  }

  static boolean isAddress(String address) {
    Matcher parts = ADDRESS.matcher(address);
    return address.length() <= MAX_ADDRESS
        && parts.matches()
        && Integer.parseInt(parts.group(1)) <= MAX_PORT;
  }

  private static boolean usesUdp(Ring.Party party) {
    return party.role() == Role.HEARTBEAT || party.role() == Role.SATELLITE;
  }

  /** Requires an approved model for each new enrolment, and one approver for each unit. */
  private static void checkCardModels(RingView before, RingView next) {
    if (next.policy.manufacturers().stream().allMatch(maker -> maker.cards().isEmpty())) {
      return;
    }
    ManufacturerChain chains = chains(next, AccessPolicy.Manufacturer::cards);
    next.enrolments.forEach((name, card) -> {
      if (!card.equals(before.enrolments.get(name))) {
        Enrolment enrolment = card.enrolment();
        Octets key = Octets.of(enrolment.publicKey().getEncoded());
        ManufacturerChain.Unit unit = chains.verify(name, key, enrolment.chain());
        requireOwnUnit(next, name, unit.keyHash());
        ModelRules.checkNewCard(next.policy, card, unit);
      }
    });
  }

  /** Requires an approved model for each new device, and one device for each unit. */
  private static void checkDeviceModels(RingView before, RingView next) {
    if (next.policy.manufacturers().stream().allMatch(maker -> maker.devices().isEmpty())) {
      return;
    }
    ManufacturerChain chains = chains(next, AccessPolicy.Manufacturer::devices);
    HotStandbyRules.checkModels(before, next, chains);
    List<Custody.Origin> origins = next.policy.custody().origins();
    for (Ring.Party device : next.parties.values()) {
      String name = device.name();
      if (device.role() != Role.DEVICE || before.parties.containsKey(name)) {
        continue;
      }
      List<String> chain =
          origins.stream()
              .filter(origin -> origin.device().equals(name))
              .flatMap(origin -> origin.chain().stream())
              .toList();
      Octets unit = chains.verify(name, Octets.of(device.identity().spki()), chain).keyHash();
      HotStandbyRules.requireFreeUnit(next, name, unit, "");
      for (Custody.Origin other : origins) {
        if (!other.device().equals(name)
            && !next.revokes(other.device())
            && ManufacturerChain.claims(other.chain(), unit)) {
          throw new EvidenceException(
              "ring-record:manufacturer", other.device() + " and " + name + " are the same unit");
        }
      }
    }
  }

  private static ManufacturerChain chains(
      RingView next, Function<AccessPolicy.Manufacturer, List<AccessPolicy.Model>> models) {
    List<ManufacturerChain.Maker> makers =
        next.policy.manufacturers().stream()
            .map(m ->
                new ManufacturerChain.Maker(
                    m.name(),
                    m.certificate(),
                    models.apply(m).stream().map(AccessPolicy.Model::name).toList()))
            .toList();
    return new ManufacturerChain(
        "ring-record:manufacturer",
        makers,
        Instant.ofEpochSecond(Math.min(next.record.issued(), SigningRequest.LAST_SECOND)));
  }

  private static void requireOwnUnit(RingView ring, String name, Octets unit) {
    for (Ring.Agent other : ring.agents.values()) {
      EnrolledCard card = ring.enrolments.get(other.name());
      if (card != null
          && !other.name().equals(name)
          && !ring.revokes(other)
          && ManufacturerChain.claims(card.enrolment().chain(), unit)) {
        throw new EvidenceException(
            "ring-record:manufacturer", other.name() + " and " + name + " present the same card");
      }
    }
  }

  /**
   * A node wraps held keys under its agreement key, so new keys end those cards. The rules for
   * quorums would still count them.
   */
  private static void checkHeldKeys(RingView before, RingView next) {
    for (Delegations.Held held : next.policy.delegations().held()) {
      Ring.Agent agent = next.agents.get(held.name());
      if (agent == null || agent.revoked()) {
        continue;
      }
      for (String node : held.nodes()) {
        require(
            !before.parties.containsKey(node)
                || agreement(before, node).equals(agreement(next, node)),
            "new keys of %s would end the card of %s, which it holds: first revoke %s, or give them a card that it does not hold"
                .formatted(node, held.name(), held.name()));
      }
    }
  }

  private static List<String> agreement(RingView ring, String node) {
    return ring.record.parties().stream()
        .filter(party -> party.name().equals(node))
        .map(RingRecord.PartyEntry::agreement)
        .toList();
  }

  /** Refuses a new standby whose card would open a threshold of one sharing. */
  private static void checkStandbys(RingView before, RingView next) {
    for (Custody.Copy added : next.policy.custody().copies()) {
      if (added.need() == 1 && !before.policy.custody().copies().contains(added)) {
        for (KeyRecord key : next.configuration().keyRecords()) {
          added.custodians().forEach(card -> checkStandby(next.policy.custody(), added, card, key));
        }
      }
    }
  }

  private static void checkStandby(
      Custody custody, Custody.Copy added, Custody.Custodian card, KeyRecord key) {
    List<String> devices =
        custody.copies().stream()
            .filter(copy -> copy.need() == 1 && holdsUnlocked(custody, copy, key))
            .filter(copy ->
                copy.custodians().stream()
                    .anyMatch(one -> one.agreement().equalsIgnoreCase(card.agreement())))
            .map(Custody.Copy::party)
            .distinct()
            .toList();
    require(
        !holdsUnlocked(custody, added, key) || devices.size() < key.threshold(),
        "the card of %s alone could sign with key %s, as the standby of %s: give each device a standby with a card of its own"
            .formatted(card.name(), key.name(), String.join(", ", devices)));
  }

  private static boolean holdsUnlocked(Custody custody, Custody.Copy copy, KeyRecord key) {
    return copy.keyIds().stream().anyMatch(key.families()::containsValue)
        && !(custody.isLocked(key.name())
            && copy.locks().stream().anyMatch(lock -> lock.key().equals(key.name())));
  }

  /** A key that one holder could use already is exempt, and so is a new key in such a ring. */
  private static void checkNobodySignsAlone(RingView before, Configuration next, KeyRecord key) {
    Optional<String> sole = SoleHolders.soleHolder(next, key);
    KeyRecord was = before.keys.getOrDefault(key.name(), before.swa()).record();
    require(
        sole.isEmpty() || SoleHolders.soleHolder(before.configuration(), was).isPresent(),
        "%s alone could sign with key %s%s"
            .formatted(sole.orElse(""), key.name(), remedy(next, sole.orElse(""))));
  }

  private static String remedy(Configuration next, String holder) {
    List<String> served = Roster.of(next).servedAt(holder);
    return served.isEmpty()
        ? ": spread the cards over more people or nodes"
        : ", because its web console could steal the keys of %s: name fewer devices, or invite the person at another node with 'countersign member account invite --node'"
            .formatted(String.join(", ", served));
  }
}
