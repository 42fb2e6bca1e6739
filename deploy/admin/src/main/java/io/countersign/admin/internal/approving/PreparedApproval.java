package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.agent.internal.delegation.DelegationCalls.Matter;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.client.internal.CheckCodes;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.changes.PolicyReview;
import io.countersign.sheets.internal.documents.JobKeySignature;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An approval whose request, document and earlier approvals are verified, and which is not yet
 * signed.
 */
public final class PreparedApproval {
  /** The validity of an approval that lapses with its request. */
  public static final Duration UNTIL_REQUEST_ENDS = Duration.ofSeconds(SigningRequest.LAST_SECOND);

  private static final String CHAIN = "approval:chain";
  private static final int MOST_TRIES = 5;

  private final Approver person;
  private final Sheet confirmed;
  private final @Nullable Octets enclosed;

  private PreparedApproval(Approver person, Sheet confirmed, @Nullable Octets enclosed) {
    this.person = person;
    this.confirmed = confirmed;
    this.enclosed = enclosed;
  }

  /**
   * Verifies all that the approval rests on.
   *
   * @param asked from {@link Approver#toDecide}
   * @param digest the digest that the approver was told in place of a document
   */
  public static PreparedApproval of(
      Approver person,
      Approver.VerifiedRequest asked,
      DocumentCheck document,
      Optional<String> digest)
      throws IOException, InterruptedException {
    Optional<Octets> content =
        digest.isPresent() ? Optional.empty() : document.required(person, asked);
    Review review =
        digest.isPresent()
            ? JobKeySignature.addTo(
                SpokenDigest.confirm(
                    digest.get(), asked.signed().request(), document.namesCopies()),
                asked.signed(),
                content)
            : document.review(person, asked, content);
    Octets enclosed = asked.enclosesDocument() ? content.orElse(null) : null;
    Sheet sheet =
        Sheet.of(person, asked)
            .following(predecessors(person, asked, enclosed))
            .showing(review)
            .comparedBy(document);
    document.requireCompared(person.ring(), asked, content);
    return new PreparedApproval(person, sheet, enclosed);
  }

  public Sheet sheet() {
    return confirmed;
  }

  /** Returns the verified document, if the request encloses it. */
  public Optional<Octets> enclosed() {
    return Optional.ofNullable(enclosed);
  }

  /** Fails if the key would not count the approval, or the sheet cannot show a service policy. */
  public void requireShown() {
    try {
      Comparison.of(person.ring(), confirmed.asked().signed(), enclosed())
          .require(confirmed.stated());
    } catch (EvidenceException e) {
      throw Approver.unsigned(e);
    }
    if (confirmed.review().orElseThrow().kind().equals(PolicyReview.UNSEEN)) {
      throw new AdminException(
          Reason.REFUSED,
          "nothing is signed, because the new policy cannot be shown: ask the requester to upload"
              + " it with 'countersign service policy FILE'");
    }
  }

  /**
   * Signs and sends the approvals, again if somebody else extends a chain first.
   *
   * @param comment from {@link Remarks#typed}; empty for none
   */
  public Decision submit(Duration validFor, String comment, Listener listener)
      throws InterruptedException {
    requireShown();
    Sheet sheet = confirmed;
    String id = sheet.summary().id();
    for (int tries = 1; ; tries++) {
      Approver.VerifiedRequest asked = sheet.asked();
      Outcome outcome = sign(asked, validFor, comment);
      Decision.reportNotes(outcome, listener);
      if (outcome.missing() > 0) {
        return new Decision(sheet, outcome);
      }
      List<String> approvals = outcome.signed();
      if (isUnderstated(asked)) {
        listener.progress(
            "your earlier approval stands, and does not state what you have checked now. To replace it, run 'countersign request withdraw %s' and approve again"
                .formatted(id));
      } else if (approvals.isEmpty()) {
        listener.progress("your approval counts already; to change it, withdraw it first");
      }
      if (approvals.isEmpty()) {
        return new Decision(sheet, outcome);
      }
      try {
        return new Decision(
            sheet.about(asked.now(person.inbox().approveAll(id, approvals))), outcome);
      } catch (ApiException e) {
        if (tries == MOST_TRIES
            || !CheckCodes.ofRefusal(String.valueOf(e.getMessage())).equals(CHAIN)) {
          throw e;
        }
      }
      Approver.VerifiedRequest again = person.asked(id);
      sheet = sheet.about(again).following(predecessors(person, again, enclosed));
      listener.progress("the earlier approvals changed meanwhile, so your card signs again");
      sheet.chainLines().forEach(listener::progress);
    }
  }

  private boolean isUnderstated(Approver.VerifiedRequest asked) {
    return Feature.SEEN_STATEMENTS.in(person.ring().formatVersion())
        && EarlierApprovals.of(person.ring(), asked)
            .understate(person.principal(), confirmed.stated());
  }

  private static Map<String, List<String>> predecessors(
      Approver person, Approver.VerifiedRequest asked, @Nullable Octets enclosed) {
    try {
      return person
          .hand()
          .predecessors(asked.signed().id(), asked.shown().request(), enclosed, asked.chains());
    } catch (EvidenceException e) {
      throw Approver.unsigned(e);
    }
  }

  /**
   * Has the card or the node sign, with the unlock offers as they are after the person's reading.
   */
  private Outcome sign(Approver.VerifiedRequest asked, Duration validFor, String comment)
      throws InterruptedException {
    Octets id = asked.signed().id();
    String text = asked.shown().request();
    Map<String, String> offers =
        asked.offers().isEmpty() ? Map.of() : person.asked(id.hex()).offers();
    try {
      if (person.atNode().isPresent()) {
        Octets content = enclosed == null ? Octets.EMPTY : enclosed;
        Matter matter = new Matter(text, content, asked.chains(), offers, validFor.toSeconds(), "");
        return person
            .delegating()
            .act(
                person.atNode().get(),
                Statement.APPROVE,
                comment,
                confirmed.stated(),
                asked.signed(),
                matter);
      }
      List<String> signed = new ArrayList<>();
      List<String> notes = new ArrayList<>();
      person
          .hand()
          .approveAll(id, text, enclosed, asked.chains(), validFor, comment, confirmed.stated())
          .forEach(approval -> signed.add(approval.jws().text()));
      signed.addAll(person.hand().answers(id, text, enclosed, offers, notes::add));
      return Outcome.done(List.of(), signed, notes);
    } catch (EvidenceException e) {
      throw Approver.unsigned(e);
    }
  }
}
