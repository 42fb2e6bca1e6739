package io.countersign.deploy.client.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardSigners;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.agent.internal.delegation.DelegationCalls;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.agent.internal.delegation.DelegationClient;
import io.countersign.agent.internal.held.HeldCard;
import io.countersign.client.ClientException;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/**
 * Everything that one card does with delegations and roles, without a terminal. A node's refusal is
 * a {@link ClientException} with status 403, and a local one an {@link EvidenceException}.
 *
 * @param inbox the card's own
 */
public record Delegating(Ring ring, ApproverCard card, Inbox inbox, InstantSource clock) {
  private static final int NONCE_BYTES = 16;
  private static final int BAD_REQUEST = 400;
  private static final int FORBIDDEN = 403;

  @FunctionalInterface
  private interface DeskCall<T> {
    T on(DelegationClient desk) throws InterruptedException;
  }

  /** Returns the client of the delegation service at a node's service. */
  public static DelegationClient desk(Ring ring, HeldAt at) {
    HeldConnection connection = new HeldConnection(at);
    return new DelegationClient(
        ring,
        at.node(),
        (path, json) -> {
          try {
            return connection.post(path, json);
          } catch (ClientException e) {
            throw e.status() == BAD_REQUEST
                ? new ClientException(e.code(), FORBIDDEN, String.valueOf(e.getMessage()))
                : e;
          }
        });
  }

  /** Returns the people and roles for whom the coordinator says that this card may act now. */
  public List<String> principals() throws InterruptedException {
    return listed().stream()
        .filter(view -> view.empowers(card.name()))
        .map(DelegationView::principal)
        .distinct()
        .toList();
  }

  /** Verifies this card's right to act for a principal on a request. */
  public Authority authority(String principal, SigningRequest request) throws InterruptedException {
    // One that is used up is tried last. Its node repeats the last use, or says why not.
    List<DelegationView> given =
        listed().stream()
            .filter(view ->
                view.principal().equals(principal) && view.delegates().contains(card.name()))
            .toList();
    String state =
        given.stream().anyMatch(view -> view.empowers(card.name()))
            ? DelegationView.ACTIVE
            : DelegationView.USED_UP;
    List<String> certificates =
        given.stream()
            .filter(view -> view.state().equals(state))
            .map(DelegationView::certificate)
            .toList();
    return Authority.choose(ring, card.name(), principal, certificates, request, clock.instant());
  }

  /** Signs this card's statement and submits it to the node that has the key. */
  public Outcome act(
      Authority authority,
      String act,
      String comment,
      Seen seen,
      SignedRequest signed,
      DelegationCalls.Matter matter)
      throws InterruptedException {
    String statement = authority.statement(ring, card, act, comment, seen, signed, clock.instant());
    return atNode(authority.acting().principal(), desk -> desk.act(card, statement, matter));
  }

  /** Passes a role's key on to its current holders, and returns their names. */
  public List<String> share(String role) throws InterruptedException {
    if (ring.policy().delegations().role(role).isEmpty()) {
      throw new EvidenceException(
          "delegation:role",
          "ring %s has no role '%s': see 'countersign card delegations'"
              .formatted(ring.name(), Name.printable(role)));
    }
    return atNode(role, desk -> desk.share(card, role));
  }

  /** Drafts and checks a certificate of this card that starts now. Nothing is signed. */
  public DelegationCertificate draft(
      boolean plain, List<String> to, int need, Instant until, List<String> keys, int count)
      throws InterruptedException {
    if (!plain && !(card instanceof HeldCard)) {
      throw new EvidenceException(
          "delegation:card",
          "only a card whose key is held at a node can sign while you are away: add --plain, so that one delegate signs with their own card");
    }
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    Instant now = clock.instant();
    DelegationCertificate terms =
        new DelegationCertificate(
            DelegationCertificate.VERSION,
            ring.genesis().hex(),
            card.name(),
            card.serial(),
            plain ? DelegationCertificate.PLAIN : DelegationCertificate.SUBSTITUTION,
            to.stream().map(name -> DelegationCertificate.Delegate.of(ring, name)).toList(),
            need,
            now.getEpochSecond(),
            until.getEpochSecond(),
            keys,
            count,
            HexFormat.of().formatHex(nonce));
    terms.requireAcceptable(ring, now);
    listed().stream()
        .filter(view -> view.empowers(card.name()) && !view.certificate().isEmpty())
        .forEach(view -> terms.requireNoLoop(DelegationCertificate.read(view.certificate())));
    return terms;
  }

  /**
   * Signs a draft and registers it. A substitution is installed at one node only, so that one place
   * keeps its count, and is removed there again if the coordinator refuses it.
   */
  public DelegationView issue(DelegationCertificate terms) throws InterruptedException {
    if (terms.kind().equals(DelegationCertificate.PLAIN)) {
      return inbox.delegate(terms.sign(CardSigners.of(card, ring)));
    }
    String certificate = install((HeldCard) card, terms);
    try {
      return inbox.delegate(certificate);
    } catch (ApiException e) {
      if (e.refused()) {
        NodeRevocation.run(ring, card, terms.id(), clock.instant()).requireComplete();
      }
      throw e;
    }
  }

  /** Never tries a second node after sending: a node whose answer is lost may have installed it. */
  private String install(HeldCard held, DelegationCertificate terms) {
    List<String> nodes =
        ring.policy().delegations().nodesOf(card.name()).stream()
            .filter(node -> !ring.revokes(node))
            .toList();
    if (nodes.isEmpty()) {
      throw noNode(card.name());
    }
    String node = nodes.size() == 1 ? nodes.get(0) : held.firstServing(nodes);
    return new String(held.delegate(node, Json.write(terms)), StandardCharsets.US_ASCII);
  }

  /** Returns the listed certificates that this card has signed. */
  public List<DelegationCertificate> issued() throws InterruptedException {
    return NodeRevocation.issuedBy(
        card.name(),
        listed().stream().map(DelegationView::certificate).filter(text -> !text.isEmpty()).toList(),
        ring);
  }

  /**
   * Revokes a certificate at the coordinator. A substitution needs a {@link NodeRevocation} first.
   */
  public DelegationView revoke(DelegationCertificate terms) throws InterruptedException {
    return inbox.revokeDelegation(
        Revocation.of(terms, clock.instant()).sign(card.serial(), card::sign));
  }

  private List<DelegationView> listed() throws InterruptedException {
    return Feature.DELEGATION.in(ring.formatVersion()) ? inbox.delegations() : List.of();
  }

  /** Tries the principal's nodes until one has the copy. A node that is down may be that one. */
  private <T> T atNode(String principal, DeskCall<T> call) throws InterruptedException {
    Delegations all = ring.policy().delegations();
    List<ClientException> failures = new ArrayList<>();
    for (String node : all.nodesOf(principal)) {
      if (ring.revokes(node)) {
        continue;
      }
      try {
        return call.on(desk(ring, HeldAt.of(ring, node, all.address(node).orElseThrow())));
      } catch (ClientException e) {
        if (e.status() != 0 && !e.code().equals(DelegationCalls.UNKNOWN)) {
          throw e;
        }
        failures.add(e);
      }
    }
    throw failures.stream()
        .min(Comparator.comparingInt(ClientException::status))
        .orElseThrow(() -> noNode(principal));
  }

  private static EvidenceException noNode(String principal) {
    return new EvidenceException(
        "delegation:node",
        "no node in force holds the key of " + principal + ": tell your administrator");
  }
}
