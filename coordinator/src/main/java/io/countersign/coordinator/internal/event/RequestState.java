package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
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
    Optional<RequestEvent> ending) {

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
          Optional.empty());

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

  /** Returns the request, which must have been accepted. */
  public ResolvedRequest resolved() {
    return request.orElseThrow();
  }

  /**
   * Returns the state under the latest revision of its key, or this object if the request has ended
   * or the key is unchanged.
   */
  public RequestState revised(Ring ring) {
    Optional<ResolvedRequest> latest =
        isOpen() ? request.map(resolved -> resolved.revised(ring)) : request;
    return latest.equals(request)
        ? this
        : new RequestState(
            latest, accepted, approvals, declined, withdrawn, attempts, last, running, excluded,
            ending);
  }

  /** Returns the state after one more event. */
  public RequestState apply(RequestEvent event, Ring ring) {
    if (event instanceof RequestEvent.Accepted e) {
      SignedRequest signedRequest = SignedRequest.verified(e.signedRequest(), ring);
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
          ending);
    }
    if (event instanceof RequestEvent.ApprovalsGathered e) {
      return with(gathered(e), declined, withdrawn);
    }
    if (event instanceof RequestEvent.AgentDeclined e) {
      return with(approvals, With.entry(declined, e.agent(), e.reason()), withdrawn);
    }
    if (event instanceof RequestEvent.Dissented e) {
      Map<String, SignedApproval> left =
          With.out(approvals.getOrDefault(e.device(), Map.of()), e.agent());
      return with(
          With.entry(approvals, e.device(), left),
          e.act().equals(Dissent.REFUSE) ? With.entry(declined, e.agent(), e.reason()) : declined,
          e.until() > 0 ? With.entry(withdrawn, e.agent(), e.until()) : withdrawn);
    }
    if (event instanceof RequestEvent.AttemptPlanned e) {
      return new RequestState(
          request,
          accepted,
          approvals,
          declined,
          withdrawn,
          e.attempt(),
          Optional.of(e),
          true,
          excluded,
          ending);
    }
    if (event instanceof RequestEvent.AttemptFailed e) {
      Map<Integer, RequestEvent.Exclusion> all = excluded;
      for (RequestEvent.Exclusion exclusion : e.excluded()) {
        all = With.entry(all, exclusion.device(), exclusion);
      }
      return new RequestState(
          request, accepted, approvals, declined, withdrawn, attempts, last, false, all, ending);
    }
    if (!(event instanceof RequestEvent.Signed
        || event instanceof RequestEvent.Failed
        || event instanceof RequestEvent.Expired)) {
      throw new IllegalStateException("no handler for " + event.getClass());
    }
    return new RequestState(
        request.map(resolved -> resolved.after(event)),
        accepted,
        approvals,
        declined,
        withdrawn,
        attempts,
        last,
        false,
        excluded,
        Optional.of(event));
  }

  /** Returns the signature, if the request is signed. */
  public Optional<Octets> signature() {
    return ending
        .filter(RequestEvent.Signed.class::isInstance)
        .map(e -> ((RequestEvent.Signed) e).signature());
  }

  private Map<String, Map<String, SignedApproval>> gathered(RequestEvent.ApprovalsGathered event) {
    Map<String, SignedApproval> ofDevice = new TreeMap<>();
    for (String text : event.approvals()) {
      SignedApproval signed = SignedApproval.again(text);
      ofDevice.put(signed.approval().agent(), signed);
    }
    return With.entry(approvals, event.device(), Map.copyOf(ofDevice));
  }

  private RequestState with(
      Map<String, Map<String, SignedApproval>> newApprovals,
      Map<String, String> newDeclined,
      Map<String, Long> newWithdrawn) {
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
        ending);
  }

  /** Returns the names of the last attempt's signers. */
  public List<String> signerNames() {
    return last.map(plan -> plan.signers().stream().map(resolved()::nameOf).toList())
        .orElse(List.of());
  }
}
