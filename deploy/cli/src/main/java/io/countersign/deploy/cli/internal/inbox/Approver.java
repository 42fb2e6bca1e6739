package io.countersign.deploy.cli.internal.inbox;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.session.RecordSync;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.client.internal.ChainedView;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An approver at a terminal, with their card open. {@link #close()} erases the card's key. */
final class Approver implements AutoCloseable {
  private static final int ID_OCTETS = 32;

  private final Ring ring;
  private final ApproverCard card;
  private final Inbox inbox;
  private final OwnHand hand;
  private final Runnable disconnect;

  /**
   * A request with a verified requester signature, and its state as the coordinator reports it.
   *
   * @param signed the verified request, which holds everything that a decision is based on
   * @param chains the approvals so far, by device, unverified
   * @param offers as {@link ChainedView#offers}
   */
  record VerifiedRequest(
      SignedRequest signed,
      InboxView shown,
      Map<String, List<String>> chains,
      Map<String, String> offers) {
    /** Returns the same request with a later report of its state. */
    VerifiedRequest now(InboxView later) {
      return new VerifiedRequest(signed, later, chains, offers);
    }

    boolean enclosesDocument() {
      return signed.request().form().equals(SigningRequest.FORM_CONTENT);
    }

    /** Requires that the coordinator describes the request as its requester signed it. */
    void requireDescribedBy(RequestView view) {
      SigningRequest request = signed.request();
      if (!view.id().equals(signed.id().hex())
          || !view.name().equals(request.name())
          || !view.key().equals(request.key())
          || !view.algorithm().equals(request.alg())
          || !view.digest().equals(request.digest())
          || view.size() != request.size()
          || !view.requester().equals(request.requester())
          || view.notAfter() != request.notAfter()) {
        throw new EvidenceException(
            "request:shown",
            "the coordinator describes request %s otherwise than its requester signed it: approve"
                    .formatted(signed.id().hex())
                + " nothing, and tell your administrator");
      }
    }
  }

  private Approver(Ring ring, ApproverCard card, Inbox inbox, Runnable disconnect) {
    this.ring = ring;
    this.card = card;
    this.inbox = inbox;
    this.hand = new OwnHand(ring, card, Clock.systemUTC());
    this.disconnect = disconnect;
  }

  /** Fetches the records before it looks the card up, so that a new card is known. */
  static Approver open(ApproverOptions options) throws InterruptedException {
    Optional<ConnectionFile> file = options.connectionFile();
    return file.isPresent() ? withOwnConnection(options, file.get()) : asRequester(options);
  }

  private static Approver withOwnConnection(ApproverOptions options, ConnectionFile file)
      throws InterruptedException {
    ApproverCard card = options.unlock();
    try {
      CardConnection connection = options.connect(file, card);
      Inbox inbox = Inbox.over(connection, card);
      Ring ring = connection.ring();
      if (ring.agent(card.name()).filter(known -> known.serial().equals(card.serial())).isEmpty()) {
        throw new CommandFailure(
            ExitCode.REFUSED, "this is not the card of " + card.name() + " in the ring's record");
      }
      return new Approver(ring, card, inbox, () -> {});
    } catch (RuntimeException | InterruptedException e) {
      card.close();
      throw e;
    }
  }

  private static Approver asRequester(ApproverOptions options) throws InterruptedException {
    Session session = options.requester();
    try {
      RecordSync.refresh(session);
      Ring ring = session.ring();
      ApproverCard card = options.unlock(ring);
      return new Approver(ring, card, new Inbox(session.api(), ring, card), session::close);
    } catch (RuntimeException | InterruptedException e) {
      session.close();
      throw e;
    }
  }

  String name() {
    return card.name();
  }

  Answer rehearse(Question question) {
    return hand.rehearse(question);
  }

  Ring ring() {
    return ring;
  }

  Inbox inbox() {
    return inbox;
  }

  OwnHand hand() {
    return hand;
  }

  /**
   * Fetches a request, and verifies its requester's signature and the coordinator's description.
   *
   * @param id a whole id, which may come from the coordinator
   */
  VerifiedRequest asked(String id) throws InterruptedException {
    if (!Hex.spells(id, ID_OCTETS)) {
      throw new EvidenceException("request:id", "the coordinator lists a malformed request id");
    }
    ChainedView answer = inbox.showWithChains(id);
    InboxView shown = answer.shown();
    VerifiedRequest asked =
        new VerifiedRequest(
            hand.read(Octets.ofHex(id), shown.request()), shown, answer.chains(), answer.offers());
    asked.requireDescribedBy(shown.view());
    return asked;
  }

  /** Fetches a request's document and verifies its hash. */
  Octets content(VerifiedRequest asked) throws InterruptedException {
    Octets content = inbox.content(asked.signed().id().hex());
    asked.signed().requireContent(content.toByteArray());
    return content;
  }

  /** Fetches the newest CRL of a request's key, unverified. */
  Optional<Octets> newestCrl(VerifiedRequest asked) throws InterruptedException {
    return inbox.newestCrl(asked.signed().id().hex());
  }

  @Override
  public void close() {
    card.close();
    disconnect.run();
  }
}
