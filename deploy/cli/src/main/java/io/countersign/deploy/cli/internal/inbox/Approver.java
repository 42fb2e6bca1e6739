package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.client.internal.ChainedView;
import io.countersign.deploy.client.internal.Delegating;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An approver at a terminal, with their card open. {@link #close()} erases the card's key. */
final class Approver implements AutoCloseable {
  private static final int ID_OCTETS = 32;
  private static final int NOT_FOUND = 404;

  private final Ring ring;
  private final ApproverCard card;
  private final Inbox inbox;
  private final Runnable disconnect;
  private OwnHand hand;

  /** The person or role whose inbox is read: the card's holder, unless they act for another. */
  private String principal;

  private Optional<Authority> authority = Optional.empty();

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
    this.principal = card.name();
  }

  /** Opens the card, and the inbox of the person or role that the option names. */
  static Approver open(ApproverOptions options, ForOption behalf) throws InterruptedException {
    Optional<String> named = behalf.principal();
    Approver person = open(options);
    person.principal = named.orElse(person.name());
    return person;
  }

  /** Fetches the records before it looks the card up, so that a new card is known. */
  static Approver open(ApproverOptions options) throws InterruptedException {
    return openAfter(options, (cached, card) -> {});
  }

  /** A step that must not wait for the coordinator. */
  @FunctionalInterface
  interface Offline {
    void run(Ring cached, ApproverCard card) throws InterruptedException;
  }

  /** As {@link #open}, but first runs a step on the connection file's cached records, if any. */
  static Approver openAfter(ApproverOptions options, Offline step) throws InterruptedException {
    Optional<ConnectionFile> file = options.connectionFile();
    return file.isPresent() ? withOwnConnection(options, file.get(), step) : asRequester(options);
  }

  private static Approver withOwnConnection(
      ApproverOptions options, ConnectionFile file, Offline step) throws InterruptedException {
    ApproverCard card = options.unlock();
    try {
      CardConnection connection = options.connect(file, card);
      if (!connection.records().isEmpty()) {
        step.run(connection.ring(), card);
      }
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

  ApproverCard card() {
    return card;
  }

  Ring ring() {
    return ring;
  }

  String principal() {
    return principal;
  }

  /** Returns the inbox of the {@link #principal}. */
  Inbox inbox() {
    return principal.equals(name()) ? inbox : inbox.actingFor(principal);
  }

  Inbox ownInbox() {
    return inbox;
  }

  Delegating delegating() {
    return new Delegating(ring, card, inbox, Clock.systemUTC());
  }

  /** Returns the right under which the person decides, after {@link #toDecide}. */
  Optional<Authority> authority() {
    return authority;
  }

  /** Returns the {@link #authority} if a node signs under it, and not this card. */
  Optional<Authority> atNode() {
    return authority.filter(right -> !right.isPlain());
  }

  /**
   * Fetches a request to decide on, and sets the {@link #hand} for it. Unless a principal is named,
   * people act for themselves if they may, and otherwise for the only one for whom they can.
   */
  VerifiedRequest toDecide(String typed, ForOption behalf) throws InterruptedException {
    VerifiedRequest asked = behalf.principal().isPresent() ? resolved(typed) : inAnyRight(typed);
    if (!principal.equals(name())) {
      try {
        Authority right = delegating().authority(principal, asked.signed().request());
        authority = Optional.of(right);
        hand = right.hand(ring, card, Clock.systemUTC());
      } catch (EvidenceException e) {
        throw Decisions.unsigned(e);
      }
    }
    return asked;
  }

  private VerifiedRequest resolved(String typed) throws InterruptedException {
    return asked(RequestIds.resolve(typed, inbox()));
  }

  private VerifiedRequest inAnyRight(String typed) throws InterruptedException {
    Optional<VerifiedRequest> own = approvable(typed);
    if (own.isPresent()) {
      return own.get();
    }
    List<String> ways = new ArrayList<>();
    for (String other : delegating().principals()) {
      principal = other;
      approvable(typed).ifPresent(found -> ways.add(other));
    }
    if (ways.size() > 1) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "you can act for %s, and count only once: choose one with --for NAME"
              .formatted(SafeText.line(String.join(" or ", ways))));
    }
    principal = ways.isEmpty() ? name() : ways.get(0);
    return resolved(typed);
  }

  /** Returns the request if the principal's inbox has it, and the principal may approve it. */
  private Optional<VerifiedRequest> approvable(String typed) throws InterruptedException {
    try {
      return Optional.of(resolved(typed))
          .filter(asked -> Authority.isEntitled(ring, principal, asked.signed().request()));
    } catch (ApiException e) {
      if (e.status() != NOT_FOUND && !e.refused()) {
        throw e;
      }
    } catch (AdminException e) {
      if (FailureHandler.exit(e) != ExitCode.REMOTE) {
        throw e;
      }
    }
    return Optional.empty();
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
    ChainedView answer = inbox().showWithChains(id);
    InboxView shown = answer.shown();
    VerifiedRequest asked =
        new VerifiedRequest(
            hand.read(Octets.ofHex(id), shown.request()), shown, answer.chains(), answer.offers());
    asked.requireDescribedBy(shown.view());
    return asked;
  }

  /** Fetches a request's document and verifies its hash. */
  Octets content(VerifiedRequest asked) throws InterruptedException {
    Octets content = inbox().content(asked.signed().id().hex());
    asked.signed().requireContent(content.toByteArray());
    return content;
  }

  /** Fetches the newest CRL of a request's key, unverified. */
  Optional<Octets> newestCrl(VerifiedRequest asked) throws InterruptedException {
    return inbox().newestCrl(asked.signed().id().hex());
  }

  @Override
  public void close() {
    card.close();
    disconnect.run();
  }
}
