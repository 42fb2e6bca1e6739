package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.approving.card.Cards;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.client.internal.ChainedView;
import io.countersign.deploy.client.internal.Delegating;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.OwnRecord;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An approver whose card is open, for at most one decision. {@link #close()} erases the card's key.
 */
public final class Approver implements AutoCloseable {
  private static final int ID_OCTETS = 32;
  private static final int NOT_FOUND = 404;

  /** Each answer costs a card two signatures. */
  private static final int MOST_ANSWERS = 25;

  private final Ring ring;
  private final ApproverCard card;
  private final Inbox inbox;
  private final Records records;
  private final Runnable disconnect;
  private OwnHand hand;

  /** The person or role whose inbox is read: the card's holder, unless they act for another. */
  private String principal;

  private Optional<Authority> authority = Optional.empty();

  /** Supplies the ring's records, from record 0. */
  @FunctionalInterface
  private interface Records {
    List<String> all() throws IOException, InterruptedException;
  }

  /**
   * A request with a verified requester signature, and its state as the coordinator reports it.
   *
   * @param signed the verified request, which holds everything that a decision is based on
   * @param chains the approvals so far, by device, unverified
   * @param offers as {@link ChainedView#offers}
   */
  public record VerifiedRequest(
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

  private Approver(
      Ring ring, ApproverCard card, Inbox inbox, Records records, Runnable disconnect) {
    this.records = records;
    this.ring = ring;
    this.card = card;
    this.inbox = inbox;
    this.hand = new OwnHand(ring, card, Clock.systemUTC());
    this.disconnect = disconnect;
    this.principal = card.name();
  }

  /**
   * Opens the inbox over the card's own connection. The records are fetched before the card is
   * looked up, so that a new card is known. A failure leaves the card open.
   */
  public static Approver over(CardConnection connection, ApproverCard card)
      throws InterruptedException {
    Inbox inbox = Inbox.over(connection, card);
    Ring ring = connection.ring();
    if (!Cards.isEnrolled(ring, card)) {
      throw new AdminException(
          Reason.REFUSED, "this is not the card of " + card.name() + " in the ring's record");
    }
    return new Approver(ring, card, inbox, connection::records, () -> {});
  }

  /**
   * Opens the inbox over a requester's session, which the approver then owns.
   *
   * @param unlock opens a card that the current record lists
   */
  public static Approver over(Session session, Function<Ring, ApproverCard> unlock)
      throws InterruptedException {
    try {
      RecordSync.refresh(session);
      Ring ring = session.ring();
      ApproverCard card = unlock.apply(ring);
      return new Approver(
          ring,
          card,
          new Inbox(session.api(), ring, card),
          () -> RecordSync.texts(session),
          session::close);
    } catch (RuntimeException | InterruptedException e) {
      session.close();
      throw e;
    }
  }

  /** Returns an approver for a further decision with the same card, which this one still owns. */
  public Approver again() {
    return new Approver(ring, card, inbox, records, () -> {});
  }

  public String name() {
    return card.name();
  }

  /** Answers the rehearsals that wait for the card, and returns their number. */
  public int answerRehearsals() throws InterruptedException {
    List<Question> questions = inbox().rehearsals().stream().limit(MOST_ANSWERS).toList();
    for (Question question : questions) {
      Answer answer = hand.rehearse(question);
      inbox().rehearsed(answer);
      if (!answer.state().equals(Answer.PROVED)) {
        throw new AdminException(
            Reason.REMOTE, "the card failed: " + answer.detail() + "; tell your administrator");
      }
    }
    return questions.size();
  }

  public ApproverCard card() {
    return card;
  }

  public Ring ring() {
    return ring;
  }

  /** Returns the ring's records, from record 0. */
  public List<String> records() throws IOException, InterruptedException {
    return records.all();
  }

  public String principal() {
    return principal;
  }

  /** Returns the inbox of the {@link #principal}. */
  public Inbox inbox() {
    return principal.equals(name()) ? inbox : inbox.actingFor(principal);
  }

  /** Returns the delegations from and to a person, and their roles. Earlier rings have none. */
  public List<DelegationView> delegations() throws InterruptedException {
    return PolicyDetails.exist(ring) ? inbox().delegations() : List.of();
  }

  public Delegating delegating() {
    return new Delegating(ring, card, inbox, Clock.systemUTC());
  }

  /** Returns the right under which the person decides, after {@link #toDecide}. */
  public Optional<Authority> authority() {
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
  public VerifiedRequest toDecide(String typed, Optional<String> behalf)
      throws InterruptedException {
    principal = behalf.orElse(name());
    VerifiedRequest asked = behalf.isPresent() ? resolved(typed) : inAnyRight(typed);
    if (!principal.equals(name())) {
      try {
        Authority right = delegating().authority(principal, asked.signed().request());
        authority = Optional.of(right);
        hand = right.hand(ring, card, Clock.systemUTC());
      } catch (EvidenceException e) {
        throw unsigned(e);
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
      throw new AdminException(
          Reason.LOCAL,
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
      if (e.reason() != Reason.REMOTE) {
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
  public VerifiedRequest asked(String id) throws InterruptedException {
    if (!Hex.spells(id, ID_OCTETS)) {
      throw new EvidenceException("request:id", "the coordinator lists a malformed request id");
    }
    ChainedView answer = inbox().showWithChains(id);
    InboxView shown = answer.shown();
    VerifiedRequest asked =
        new VerifiedRequest(read(Octets.ofHex(id), shown), shown, answer.chains(), answer.offers());
    asked.requireDescribedBy(shown.view());
    return asked;
  }

  /** Judges an open request by the current record, and an ended one by its own. */
  private SignedRequest read(Octets id, InboxView shown) throws InterruptedException {
    try {
      return hand.read(id, shown.request());
    } catch (EvidenceException e) {
      if (!shown.view().over()) {
        throw e;
      }
      try {
        return OwnRecord.find(shown.request(), records.all(), ring.genesis())
            .map(OwnRecord::signed)
            .filter(signed -> signed.id().equals(id))
            .orElseThrow(() -> e);
      } catch (IOException unreadable) {
        throw new AdminException(
            Reason.LOCAL, "the ring's records cannot be read: " + Causes.of(unreadable));
      }
    }
  }

  /** Fetches a request's document and verifies its hash. */
  public Octets content(VerifiedRequest asked) throws InterruptedException {
    Octets content = inbox().content(asked.signed().id().hex());
    asked.signed().requireContent(content.toByteArray());
    return content;
  }

  /** Fetches what explains a request for a CRL, unverified. */
  CrlContext crlContext(VerifiedRequest asked) throws InterruptedException {
    String id = asked.signed().id().hex();
    return RequestKind.of(asked.signed().request()) == RequestKind.CRL
        ? new CrlContext(inbox().newestCrl(id), inbox().revokedCertificates(id))
        : CrlContext.NONE;
  }

  /** Explains why a request gets no decision. */
  public static AdminException unsigned(EvidenceException e) {
    boolean forged = e.check().equals("request:digest") || e.check().equals("approval:chain");
    return new AdminException(
        forged ? Reason.INTEGRITY : Reason.REFUSED,
        "nothing is signed: " + SafeText.line(String.valueOf(e.getMessage())));
  }

  @Override
  public void close() {
    card.close();
    disconnect.run();
  }
}
