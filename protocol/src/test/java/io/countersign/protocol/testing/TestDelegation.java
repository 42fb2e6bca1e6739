package io.countersign.protocol.testing;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Held keys, roles and delegations of {@link TestPeople} in one ring. */
public record TestDelegation(TestPeople people, Ring ring) {

  /** Adds a person, or replaces their card, with a key that is held at a node. */
  public RingChange addHeld(RingChange change, String name, String node, List<String> devices) {
    return add(change, name, devices, card -> card.held(node, "127.0.0.1:7443"));
  }

  /** Adds a person, or replaces their card, with a key that a node serves to a browser. */
  public RingChange addServed(RingChange change, String name, String node, List<String> devices) {
    return add(change, name, devices, card -> card.served(node));
  }

  private RingChange add(
      RingChange change, String name, List<String> devices, UnaryOperator<Enrolment> place) {
    people.add(change, name, devices);
    return change.policy(policy -> {
      Enrolment card =
          place.apply(Enrolment.verified(policy.person(name).orElseThrow().enrolment()));
      return policy
          .with(new AccessPolicy.Person(name, "", "", card.sign(people.signer(name))))
          .delegations(all -> all.enrolled(card));
    });
  }

  /** Adds a role whose key is held at the first approvers' node. */
  public RingChange addRole(
      RingChange change, String name, List<String> devices, String... holders) {
    return addHeld(change, name, ring.parties(Role.AGENTS).get(0).name(), devices)
        .policy(p -> p.delegations(all -> all.with(new Delegations.Role(name, List.of(holders)))));
  }

  /** Returns a plain certificate for all keys but the admin key. */
  public String plain(String principal, String delegate, Instant until) {
    return certificate(DelegationCertificate.PLAIN, principal, 1, until, List.of(), delegate);
  }

  /** Returns a substitution certificate for all keys but the admin key. */
  public String substitution(String principal, int need, Instant until, String... delegates) {
    return certificate(
        DelegationCertificate.SUBSTITUTION, principal, need, until, List.of(), delegates);
  }

  /** Returns a certificate that starts 30 days before its end. */
  public String certificate(
      String kind, String principal, int need, Instant until, List<String> keys, String... to) {
    return new DelegationCertificate(
            DelegationCertificate.VERSION,
            ring.genesis().hex(),
            principal,
            serial(principal),
            kind,
            Stream.of(to).map(n -> new DelegationCertificate.Delegate(n, serial(n))).toList(),
            need,
            until.getEpochSecond() - 30 * 86_400,
            until.getEpochSecond(),
            keys,
            0,
            "00".repeat(16))
        .sign(people.signer(principal));
  }

  /** Returns the principal's revocation of a certificate. */
  public String revocation(String certificate) {
    DelegationCertificate terms = DelegationCertificate.read(certificate);
    return Revocation.of(terms, Instant.ofEpochSecond(terms.notBefore()))
        .sign(terms.card(), people.signer(terms.principal()));
  }

  /**
   * Returns the proof for an act.
   *
   * @param certificate empty for a role
   * @param signers those who make statements; none for a plain certificate
   */
  public Via via(
      String act, String principal, String certificate, SignedRequest request, String... signers) {
    String id = certificate.isEmpty() ? "" : DelegationCertificate.read(certificate).id();
    Instant at = Instant.ofEpochSecond(request.request().notBefore());
    return new Via(
        certificate,
        Stream.of(signers)
            .map(n -> Statement.of(n, act, principal, id, request, at))
            .map(said -> said.sign(serial(said.agent()), people.signer(said.agent())))
            .toList());
  }

  /** Returns an approval in the name of a principal or role. */
  public SignedApproval approve(
      String principal, String device, SignedRequest request, String after, Via via) {
    Approval approval = people.approve(ring, principal, device, request, after).approval();
    String signer = signer(principal, via);
    return SignedApproval.sign(
        approval, AgentKind.PERSON, after, via, serial(signer), people.signer(signer));
  }

  /** Returns a refusal in the name of a principal or role. */
  public SignedDissent refuse(String principal, String device, SignedRequest request, Via via) {
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            request.id().hex(),
            device,
            request.request().digest(),
            principal,
            Dissent.REFUSE,
            "not this one",
            request.request().notBefore());
    String signer = signer(principal, via);
    return SignedDissent.sign(dissent, via, serial(signer), people.signer(signer));
  }

  private static String signer(String principal, Via via) {
    return via.acting(principal)
        .filter(Acting::isPlain)
        .map(a -> a.names().get(0))
        .orElse(principal);
  }

  private String serial(String name) {
    return ring.agent(name).orElseThrow().serial();
  }
}
