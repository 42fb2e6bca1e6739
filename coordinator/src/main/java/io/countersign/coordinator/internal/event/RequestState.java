package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The persistent state of a request: the fold over its events, identical after every restart.
 * Immutable.
 *
 * @param request empty before acceptance; without its document after the end
 * @param accepted seconds since 1970
 * @param approvals stored approvals by device and agent: complete quorums, and those that people
 *     gave by hand
 * @param declined reason by agent, for those who declined permanently
 * @param withdrawn time of withdrawal by agent, in seconds since 1970
 * @param attempts number of the last attempt planned; 0 before the first
 * @param last the last attempt planned
 * @param running whether the last attempt is still running
 * @param excluded reason by device index, for devices that this request never uses again
 * @param combined the committed signature, while its handout is unfinished
 * @param ending the event that ended it
 */
public record RequestState(
    Optional<ResolvedRequest> request,
    long accepted,
    Map<String, Map<String, SignedApproval>> approvals,
    Map<String, String> declined,
    Map<String, Long> withdrawn,
    int attempts,
    Optional<RequestEvent.AttemptPlanned> last,
    boolean running,
    Map<Integer, RequestEvent.Exclusion> excluded,
    Optional<RequestEvent.Combined> combined,
    Optional<RequestEvent> ending,
    DecisionHistory history,
    MandateState mandate) {

  public static final RequestState EMPTY =
      new RequestState(
          Optional.empty(),
          0,
          Map.of(),
          Map.of(),
          Map.of(),
          0,
          Optional.empty(),
          false,
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          DecisionHistory.NONE,
          MandateState.NONE);

  public RequestState {
    approvals = Map.copyOf(approvals);
    declined = Map.copyOf(declined);
    withdrawn = Map.copyOf(withdrawn);
    excluded = Map.copyOf(excluded);
  }

  public boolean isEmpty() {
    return request.isEmpty();
  }

  public boolean isEnded() {
    return ending.isPresent();
  }

  public boolean isOpen() {
    return request.isPresent() && ending.isEmpty();
  }

  /** Returns true for an open request that has no signature yet, and so may still fail. */
  public boolean isUndecided() {
    return isOpen() && combined.isEmpty();
  }

  /** Returns the request, which must have been accepted. */
  public ResolvedRequest resolved() {
    return request.orElseThrow();
  }

  /**
   * Returns the state under the latest revision of its key, or this object if the request is
   * decided or the key is unchanged.
   */
  public RequestState revised(Ring ring) {
    Optional<ResolvedRequest> latest =
        isUndecided() ? request.map(resolved -> resolved.revised(ring)) : request;
    return latest.equals(request)
        ? this
        : new RequestState(
            latest,
            accepted,
            approvals,
            declined,
            withdrawn,
            attempts,
            last,
            running,
            excludedUnder(latest.orElseThrow()),
            combined,
            ending,
            history,
            mandate);
  }

  /**
   * Returns the exclusions for the request under another epoch of its key, in which devices may
   * have other indices. Only culprits stay excluded: a refusal may have concerned the old epoch.
   */
  private Map<Integer, RequestEvent.Exclusion> excludedUnder(ResolvedRequest other) {
    if (other.record().epoch() == resolved().record().epoch()) {
      return excluded;
    }
    Map<Integer, RequestEvent.Exclusion> moved = new HashMap<>();
    for (RequestEvent.Exclusion old : excluded.values()) {
      other
          .key()
          .indexOf(resolved().nameOf(old.device()))
          .filter(index -> old.culprit())
          .ifPresent(
              index -> moved.put(index, new RequestEvent.Exclusion(index, old.check(), true)));
    }
    return moved;
  }

  /** Returns the state after one more event. */
  public RequestState apply(RequestEvent event, Ring ring) {
    RequestState next = after(event, ring);
    Timeline timeline = history.timeline().with(event, this, next);
    return next.with(next.approvals, next.declined, next.withdrawn, next.history.with(timeline));
  }

  private RequestState after(RequestEvent event, Ring ring) {
    if (event instanceof RequestEvent.Accepted e) {
      SignedRequest signedRequest = RequesterKeys.reread(e.signedRequest(), ring);
      ResolvedRequest resolved =
          ResolvedRequest.of(signedRequest, Optional.ofNullable(e.content()), ring);
      return new RequestState(
          Optional.of(resolved),
          e.at(),
          approvals,
          declined,
          withdrawn,
          attempts,
          last,
          running,
          excluded,
          combined,
          ending,
          history,
          mandate);
    }
    if (event instanceof RequestEvent.ApprovalsGathered e) {
      return gathered(e);
    }
    if (event instanceof RequestEvent.AgentDeclined e) {
      return with(approvals, With.entry(declined, e.agent(), e.reason()), withdrawn, history);
    }
    if (event instanceof RequestEvent.Dissented e) {
      Map<String, Map<String, SignedApproval>> left = new HashMap<>(approvals);
      left.replaceAll((device, ofDevice) -> With.out(ofDevice, e.agent()));
      return with(
          left,
          e.act().equals(Dissent.REFUSE) ? With.entry(declined, e.agent(), e.reason()) : declined,
          e.until() > 0 ? With.entry(withdrawn, e.agent(), e.until()) : withdrawn,
          history.with(e));
    }
    if (event instanceof RequestEvent.AnswerGiven e) {
      return with(history.answers().with(e));
    }
    if (event instanceof RequestEvent.AnswersChecked e) {
      return with(history.answers().with(e));
    }
    if (event instanceof RequestEvent.Unlocked) {
      return with(history.answers().complete());
    }
    if (event instanceof RequestEvent.Consented e) {
      return with(approvals, declined, withdrawn, history.with(e));
    }
    if (event instanceof RequestEvent.Covered e) {
      return with(mandate.with(e, ring));
    }
    if (event instanceof RequestEvent.Sliced e) {
      return new RequestState(
          Optional.of(resolved().with(e.slice())),
          accepted,
          approvals,
          declined,
          withdrawn,
          attempts,
          last,
          running,
          excluded,
          combined,
          ending,
          history,
          mandate);
    }
    if (event instanceof RequestEvent.SlotUsed e) {
      return with(mandate.with(e));
    }
    if (event instanceof RequestEvent.MandateEnded e) {
      return with(mandate.with(e));
    }
    if (event instanceof RequestEvent.AttemptPlanned e) {
      ResolvedRequest planned = resolved().under(new KeyId(e.keyId()), ring);
      return new RequestState(
          Optional.of(planned),
          accepted,
          approvals,
          declined,
          withdrawn,
          e.attempt(),
          Optional.of(e),
          true,
          excludedUnder(planned),
          combined,
          ending,
          history,
          mandate);
    }
    if (event instanceof RequestEvent.AttemptFailed e) {
      Map<Integer, RequestEvent.Exclusion> all = excluded;
      for (RequestEvent.Exclusion exclusion : e.excluded()) {
        all = With.entry(all, exclusion.device(), exclusion);
      }
      return new RequestState(
          request, accepted, approvals, declined, withdrawn, attempts, last, false, all, combined,
          ending, history, mandate);
    }
    if (event instanceof RequestEvent.Combined e) {
      return new RequestState(
          request,
          accepted,
          approvals,
          declined,
          withdrawn,
          attempts,
          last,
          running,
          excluded,
          Optional.of(e),
          ending,
          history,
          mandate);
    }
    if (!(event instanceof RequestEvent.Signed
        || event instanceof RequestEvent.Failed
        || event instanceof RequestEvent.Expired)) {
      throw new IllegalStateException("no handler for " + event.getClass());
    }
    // An automatic record that was not signed is requested again, so its document stays.
    boolean automatic = AutomaticRecord.isDeclared(ring, resolved().request());
    return new RequestState(
        automatic ? request : request.map(resolved -> resolved.after(event)),
        accepted,
        approvals,
        declined,
        withdrawn,
        attempts,
        last,
        false,
        excluded,
        Optional.empty(),
        Optional.of(
            event instanceof RequestEvent.Signed e ? combined.map(e::with).orElse(e) : event),
        history,
        mandate);
  }

  /** Returns true if a stored approval rests on a delegation certificate. */
  public boolean hasDelegatedApproval() {
    return approvals.values().stream()
        .flatMap(ofDevice -> ofDevice.values().stream())
        .anyMatch(approval -> !approval.via().certificate().isEmpty());
  }

  /** Returns true for a request that opens locked shares and is never signed. */
  public boolean isUnlock() {
    return request.filter(resolved -> UnlockDocument.isRequested(resolved.request())).isPresent();
  }

  /** Returns true for a batch or an unlock request that has done all that it was for. */
  public boolean isCompleted() {
    return isCompleteBatch() || history.answers().completed();
  }

  /** Returns true for a batch or grant. */
  public boolean isMandate() {
    return request.filter(resolved -> Mandate.isMandate(resolved.request())).isPresent();
  }

  /**
   * Returns true for a batch or grant that has ended but not expired. Devices honour it until they
   * get a veto or its requester's statement.
   */
  public boolean isEndedEarly(Instant now) {
    return isMandate() && isEnded() && now.getEpochSecond() <= resolved().request().notAfter();
  }

  /** Returns true for a request that is made under a batch or grant. */
  public boolean isUse() {
    return mandate.cover().isPresent();
  }

  /** Returns true for a batch all of whose entries are signed. */
  public boolean isCompleteBatch() {
    return mandate.used() > 0
        && resolved().mandate().terms() instanceof Batch batch
        && mandate.used() == batch.slots();
  }

  /**
   * Returns true if two states of a batch or grant differ at most in the slots that are used. Its
   * open uses depend on all the rest, such as approvals and unlock answers, so a new field counts
   * too.
   */
  public boolean equalsApartFromSlots(RequestState other) {
    return with(new MandateState(mandate.cover(), other.mandate.slots(), mandate.end()))
        .equals(other);
  }

  /** Returns the JWS that makes devices refuse this request: a veto, or the end of a mandate. */
  public Optional<String> prohibition() {
    return veto().map(RequestEvent.Dissented::evidence).or(mandate::end);
  }

  /** Returns the signature, once it is handed out. */
  public Optional<Octets> signature() {
    return ending
        .filter(RequestEvent.Signed.class::isInstance)
        .map(e -> ((RequestEvent.Signed) e).signature());
  }

  /** Returns the signed configuration record with its consents, if the document is one (I3). */
  public Optional<String> ringRecord(Octets signature) {
    return resolved().ringRecord(signature).map(jws -> jws + consentSuffix());
  }

  /** Returns the stored owner consents as they follow their record; usually empty. */
  public String consentSuffix() {
    return AttachedConsents.suffix(List.copyOf(new TreeMap<>(history.consents()).values()));
  }

  /** Returns the refusal that ended the request as a veto. */
  public Optional<RequestEvent.Dissented> veto() {
    return history.lastDissent().filter(dissent -> ending.equals(Optional.of(vetoedBy(dissent))));
  }

  /** Returns the event that follows a veto. {@link #veto} recognizes it by its stored wording. */
  public static RequestEvent.Failed vetoedBy(RequestEvent.Dissented refusal) {
    return new RequestEvent.Failed(
        refusal.agent() + " vetoed it: " + refusal.reason(), refusal.at());
  }

  private RequestState gathered(RequestEvent.ApprovalsGathered event) {
    Map<String, SignedApproval> before = approvals.getOrDefault(event.device(), Map.of());
    Map<String, SignedApproval> ofDevice = new TreeMap<>();
    DecisionHistory counted = history;
    Map<String, String> refusals = declined;
    for (String text : event.approvals()) {
      SignedApproval signed = SignedApproval.again(text);
      String agent = signed.approval().agent();
      SignedApproval earlier = before.get(agent);
      if (earlier == null || !earlier.jws().text().equals(text)) {
        counted = counted.withApproval(agent, event.device());
        if (history.dissentedByDelegate(agent)) {
          refusals = With.out(refusals, agent); // Only the principal can approve after that.
        }
      }
      ofDevice.put(agent, signed);
    }
    return with(
        With.entry(approvals, event.device(), Map.copyOf(ofDevice)), refusals, withdrawn, counted);
  }

  private RequestState with(StoredAnswers answers) {
    return with(approvals, declined, withdrawn, history.with(answers));
  }

  private RequestState with(MandateState other) {
    return new RequestState(
        request, accepted, approvals, declined, withdrawn, attempts, last, running, excluded,
        combined, ending, history, other);
  }

  private RequestState with(
      Map<String, Map<String, SignedApproval>> newApprovals,
      Map<String, String> newDeclined,
      Map<String, Long> newWithdrawn,
      DecisionHistory newHistory) {
    return new RequestState(
        request,
        accepted,
        newApprovals,
        newDeclined,
        newWithdrawn,
        attempts,
        last,
        running,
        excluded,
        combined,
        ending,
        newHistory,
        mandate);
  }

  /** Returns the names of the last attempt's signers. */
  public List<String> signerNames() {
    return last.map(plan -> plan.signers().stream().map(resolved()::nameOf).toList())
        .orElse(List.of());
  }
}
