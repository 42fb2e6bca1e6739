package io.countersign.protocol.ceremony;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The participants of a ceremony: every party's {@link CeremonyMessage.Hello}, checked on its own
 * and against the others. Immutable.
 */
public final class Members {
  private final Plan plan;
  private final Map<String, Member> members = new LinkedHashMap<>();

  /** The enrolments of the plan's people, by name. */
  private final Map<String, Enrolment> people = new HashMap<>();

  /** Attestations by device and approver name; empty if the plan requires none. */
  private final Map<String, Attestation> made = new LinkedHashMap<>();

  /** One party and the keys that it announced. */
  public record Member(
      Plan.Seat seat, Said said, CeremonyMessage.Hello hello, IdentityPublicKey identity) {
    public String name() {
      return seat.name();
    }
  }

  private Members(Plan plan) {
    this.plan = plan;
    for (Enrolment card : plan.access().people()) {
      people.put(card.name(), card);
      attest(plan, card, made);
    }
  }

  /**
   * Verifies the manufacturer's chain in a person's enrolment, and records the result. An enrolment
   * is older than the plan, so a chain that the plan does not ask for is ignored.
   *
   * @throws EvidenceException {@code ceremony:manufacturer}
   */
  static void attest(Plan plan, Enrolment card, Map<String, Attestation> made) {
    if (Attestation.isWanted(plan, Attestation.Kind.CARD)) {
      Attestation.check(
              plan, Attestation.Kind.CARD, card.name(), Octets.ofHex(card.userKey()), card.chain())
          .ifPresent(one -> one.addTo(made, card.name()));
    }
  }

  /**
   * Validates one hello message on its own.
   *
   * @throws EvidenceException {@code ceremony:hello} or {@code ceremony:signature}; this blames
   *     nobody, since anyone could have sent the message
   */
  static Member member(Plan plan, Said said) {
    CeremonyMessage.Hello hello = (CeremonyMessage.Hello) said.message();
    Plan.Seat seat =
        plan.seat(hello.from())
            .orElseThrow(
                () -> refused("the plan has no party '" + Name.printable(hello.from()) + "'"));
    String name = seat.name();
    IdentityPublicKey identity = identity(name, hello.identity());
    said.requireSignedBy(identity);
    require(
        hello.role().equals(seat.role()) && hello.address().equals(seat.address()),
        "%s is %s at '%s', the plan has %s at '%s'"
            .formatted(
                name,
                Name.printable(hello.role()),
                Name.printable(hello.address()),
                seat.role(),
                seat.address()));
    readKeys(plan, seat, hello);
    if (plan.addsKeys()) {
      requireSameKeys(plan.before().device(name).orElseThrow(), hello);
    }
    return new Member(seat, said, hello, identity);
  }

  /** Requires a device of an existing ring to announce the keys in the configuration record. */
  private static void requireSameKeys(RingRecord.PartyEntry known, CeremonyMessage.Hello hello) {
    require(
        hello.identity().equals(known.identity())
            && hello.agreement().equals(known.agreement())
            && hello.tls().equals(known.tls()),
        known.name() + " shows other keys than the ring's record has for it");
  }

  private static IdentityPublicKey identity(String name, String hex) {
    try {
      return RecordKeys.identity(hex);
    } catch (EvidenceException e) {
      throw refused(name + ": " + e.getMessage());
    }
  }

  private static void readKeys(Plan plan, Plan.Seat seat, CeremonyMessage.Hello hello) {
    String name = seat.name();
    try {
      RecordKeys.agreement(name, hello.agreement());
      RecordKeys.certificate(name, hello.tls());
      require(hello.software().matches("[0-9a-f]{64}"), name + " gives no hash of its software");
      List<String> agents = hello.cards().stream().map(CeremonyMessage.Card::agent).toList();
      List<String> wanted = plan.agentsAt(name).stream().map(Plan.Agent::name).toList();
      require(
          agents.equals(wanted),
          "%s has the cards of %s, the plan wants %s".formatted(name, printable(agents), wanted));
      for (CeremonyMessage.Card card : hello.cards()) {
        byte[] key = RecordKeys.card(card.agent(), card.userKey()).getEncoded();
        // The admin key will certify these bytes, so they must be canonical and hide nothing.
        require(
            Octets.of(key).hex().equals(card.userKey()),
            "the user key of " + card.agent() + " is not in canonical form");
      }
      if (seat.kind() == Role.DEVICE) {
        RecordKeys.agreement(name, hello.ceremonyKey());
        require(
            hello
                .commitment()
                .matches("[0-9a-f]{" + SeedCommitment.DIGITS * plan.leads().size() + "}"),
            name + " gives no commitment to its seed for each lead");
      } else {
        require(
            hello.ceremonyKey().isEmpty() && hello.commitment().isEmpty() && hello.made().isEmpty(),
            name
                + " is not a device but sent a seed commitment, a key for shares or a device"
                + " certificate");
      }
    } catch (IllegalArgumentException e) {
      throw refused(name + ": " + Printable.cause(e));
    } catch (EvidenceException e) {
      throw e.check().equals("ceremony:hello") ? e : refused(name + ": " + e.getMessage());
    }
  }

  private static String printable(List<String> names) {
    return names.stream().limit(20).map(Name::printable).toList().toString();
  }

  /**
   * Checks all participants against each other.
   *
   * @param hellos in the plan's order
   * @throws EvidenceException {@code ceremony:roster} if a party is missing, repeated or out of
   *     order
   * @throws CeremonyException {@code ceremony:software}, {@code ceremony:key}, {@code
   *     ceremony:certificate} or {@code ceremony:manufacturer}, naming the party
   */
  static Members of(Plan plan, List<Member> hellos) {
    List<String> names = hellos.stream().map(Member::name).toList();
    List<String> wanted = plan.seats().stream().map(Plan.Seat::name).toList();
    if (!names.equals(wanted)) {
      throw new EvidenceException(
          "ceremony:roster", "it has %s, the plan wants %s".formatted(names, wanted));
    }
    Members members = new Members(plan);
    hellos.forEach(member -> members.members.put(member.name(), member));
    members.checkSoftware();
    members.checkKeys();
    members.members.values().forEach(members::checkCertificates);
    return members;
  }

  /** Requires every party to run the same software as the lead device. */
  private void checkSoftware() {
    Member lead = of(plan.lead());
    for (Member member : members.values()) {
      if (!member.hello().software().equals(lead.hello().software())) {
        throw new CeremonyException(
            new Fault(
                "ceremony:software",
                member.name(),
                "it runs software %s, the lead %s runs %s: install the same on both, then start again"
                    .formatted(member.hello().software(), lead.name(), lead.hello().software())),
            List.of(member.said().text(), lead.said().text()));
      }
    }
  }

  /** Requires all announced keys to be distinct, so that no party or card counts twice. */
  private void checkKeys() {
    Map<String, String> owners = new HashMap<>();
    for (Enrolment card : people.values()) {
      owners.put(card.userKey(), card.name());
      owners.put(card.agreementKey(), card.name());
    }
    for (Member member : members.values()) {
      List<String> keys = new ArrayList<>();
      keys.add(member.hello().identity());
      keys.add(member.hello().agreement());
      keys.add(member.hello().tls());
      member.hello().cards().forEach(card -> keys.add(card.userKey()));
      if (member.seat().kind() == Role.DEVICE) {
        keys.add(member.hello().ceremonyKey());
      }
      if (!member.hello().commitment().isEmpty()) {
        keys.add(member.hello().commitment());
      }
      for (String key : keys) {
        String owner = owners.put(key, member.name());
        if (owner != null) {
          throw new CeremonyException(
              "ceremony:key",
              member.name(),
              "it shows a key that %s shows too: make new keys for both".formatted(owner));
        }
      }
    }
  }

  private void checkCertificates(Member member) {
    CeremonyMessage.Hello hello = member.hello();
    String name = member.name();
    X509Certificate tls = RecordKeys.certificate(name, hello.tls());
    Instant from = tls.getNotBefore().toInstant();
    Instant to = tls.getNotAfter().toInstant();
    Instant issued = Instant.ofEpochSecond(plan.issued());
    if (from.isAfter(issued) || to.isBefore(issued.plus(TemporaryCertificates.VALIDITY))) {
      throw accusing(
          "ceremony:certificate",
          member,
          "its TLS certificate is valid from %s to %s, and the ring begins at %s"
              .formatted(from, to, issued));
    }
    try {
      if (member.seat().kind() == Role.DEVICE) {
        Octets key = Octets.of(member.identity().spki());
        Attestation.check(plan, Attestation.Kind.DEVICE, name, key, hello.made())
            .ifPresent(one -> one.addTo(made, name));
      }
      for (CeremonyMessage.Card card : hello.cards()) {
        String agent = card.agent();
        Octets key = Octets.ofHex(card.userKey());
        Attestation.check(plan, Attestation.Kind.CARD, agent, key, card.made())
            .ifPresent(one -> one.addTo(made, agent));
      }
    } catch (EvidenceException e) {
      throw accusing(e.check(), member, String.valueOf(e.getMessage()));
    }
  }

  private static CeremonyException accusing(String check, Member member, String detail) {
    return new CeremonyException(
        new Fault(check, member.name(), detail), List.of(member.said().text()));
  }

  /** Returns the attestation of each device and approver; empty if the plan requires none. */
  Map<String, Attestation> made() {
    return Collections.unmodifiableMap(made);
  }

  /**
   * @throws IllegalArgumentException if the plan has no such party
   */
  public Member of(String name) {
    Member member = members.get(name);
    if (member == null) {
      throw new IllegalArgumentException("no party " + Name.printable(name));
    }
    return member;
  }

  /** Returns all participants in the plan's order. */
  public List<Member> all() {
    return List.copyOf(members.values());
  }

  /** The user key of an agent's card as SubjectPublicKeyInfo. */
  Octets card(Plan.Agent agent) {
    if (plan.addsKeys()) {
      return Octets.ofHex(
          plan.before().agent(agent.name(), agent.device()).orElseThrow().userKey());
    }
    Enrolment enrolled = people.get(agent.name());
    if (enrolled != null) {
      return Octets.ofHex(enrolled.userKey());
    }
    return of(agent.node()).hello().cards().stream()
        .filter(card -> card.agent().equals(agent.name()))
        .map(card -> Octets.ofHex(card.userKey()))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no card of " + agent.name()));
  }

  Certificates.Holder deviceHolder(String device) {
    return new Certificates.Holder(
        plan.ring(), "device", device, Octets.of(of(device).identity().spki()));
  }

  Certificates.Holder agentHolder(Plan.Agent agent) {
    return new Certificates.Holder(plan.ring(), "agent", agent.name(), card(agent));
  }

  /** Returns the parties as entries for the configuration record. */
  List<RingRecord.PartyEntry> parties() {
    return members.values().stream()
        .map(Member::hello)
        .map(hello ->
            new RingRecord.PartyEntry(
                hello.from(),
                hello.role(),
                hello.address(),
                hello.identity(),
                hello.agreement(),
                hello.tls(),
                "",
                false))
        .toList();
  }

  /** Returns the approvers as entries for the configuration record. */
  List<RingRecord.AgentEntry> agents() {
    return plan.agents().stream()
        .map(agent ->
            new RingRecord.AgentEntry(
                agent.name(),
                agent.device(),
                agent.node(),
                card(agent).hex(),
                plan.notAfter(),
                false,
                agent.keys()))
        .toList();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw refused(otherwise);
    }
  }

  private static EvidenceException refused(String detail) {
    return new EvidenceException("ceremony:hello", detail);
  }
}
