package io.countersign.deploy.cli.internal.inbox;

import io.countersign.agent.Card;
import io.countersign.agent.OwnHand;
import io.countersign.coordinator.InboxView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.RecordSync;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/**
 * An approver at a terminal, with their card open. The connection authenticates as the terminal's
 * requester; only the card proves who the approver is. {@link #close()} erases the card's key.
 */
final class Approver implements AutoCloseable {
  private final Session session;
  private final Card card;
  private final Inbox inbox;
  private final OwnHand hand;

  /** Options that select the ring and the card. */
  static final class Options {
    @Mixin private RingOptions ring = new RingOptions();
    @Mixin private CardOptions card = new CardOptions();

    boolean json() {
      return ring.json();
    }

    boolean isPerson() {
      return card.isGiven();
    }

    Session requester() {
      return Session.open(ring.existing());
    }
  }

  /**
   * A request with a verified requester signature, and its state as the coordinator reports it.
   *
   * @param signed the verified request, which holds everything that a decision is based on
   */
  record VerifiedRequest(SignedRequest signed, InboxView shown) {}

  private Approver(Session session, Card card) {
    this.session = session;
    this.card = card;
    this.inbox = new Inbox(session.api(), session.ring(), card);
    this.hand = new OwnHand(session.ring(), card, Clock.systemUTC());
  }

  static Approver open(Options options) throws InterruptedException {
    Session session = options.requester();
    Approver person;
    try {
      person = new Approver(session, options.card.open(session.ring(), options.ring));
    } catch (CommandFailure e) {
      session.close();
      throw e;
    }
    try {
      RecordSync.refresh(session);
      return person;
    } catch (ApiException | EvidenceException | InterruptedException e) {
      person.close();
      throw e;
    }
  }

  String name() {
    return card.name();
  }

  Ring ring() {
    return session.ring();
  }

  Inbox inbox() {
    return inbox;
  }

  OwnHand hand() {
    return hand;
  }

  /**
   * Fetches a request and verifies its requester's signature.
   *
   * @throws CommandFailure if {@code id} is not a full request id
   */
  VerifiedRequest asked(String id) throws InterruptedException {
    InboxView shown = inbox.show(requireId(id), Duration.ZERO);
    return new VerifiedRequest(hand.read(Octets.ofHex(id), shown.request()), shown);
  }

  static String requireId(String id) {
    if (!id.matches("[0-9a-f]{64}")) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a request is named by its whole id, 64 hex digits: see countersign inbox or status");
    }
    return id;
  }

  @Override
  public void close() {
    card.close();
    session.close();
  }
}
