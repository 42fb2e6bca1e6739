package io.countersign.coordinator;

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
 * What the journal knows of a request: the fold over its events, the same after every restart.
 * Immutable.
 *
 * @param matter what it is about; empty before it is accepted, without its document after the end
 * @param accepted seconds since 1970
 * @param approvals device to agent to approval, of devices that had their quorum or people who gave
 *     theirs themselves
 * @param declined agent to reason, of those who will not change their mind
 * @param withdrawn agent to when he took his approval back, seconds since 1970
 * @param attempts number of the last attempt planned; 0 before the first
 * @param last the last attempt planned
 * @param running whether the last attempt is still running
 * @param excluded device index to why this request does without it
 * @param ending the event that ended it
 */
record Stored(
    Optional<Matter> matter,
    long accepted,
    Map<String, Map<String, SignedApproval>> approvals,
    Map<String, String> declined,
    Map<String, Long> withdrawn,
    int attempts,
    Optional<RequestEvent.AttemptPlanned> last,
    boolean running,
    Map<Integer, RequestEvent.Exclusion> excluded,
    Optional<RequestEvent> ending) {

  static final Stored EMPTY =
      new Stored(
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

  Stored {
    approvals = Map.copyOf(approvals);
    declined = Map.copyOf(declined);
    withdrawn = Map.copyOf(withdrawn);
    excluded = Map.copyOf(excluded);
  }

  boolean isEmpty() {
    return matter.isEmpty();
  }

  boolean isEnded() {
    return ending.isPresent();
  }

  boolean isOpen() {
    return matter.isPresent() && ending.isEmpty();
  }

  /** Of a request that was accepted. */
  Matter about() {
    return matter.orElseThrow();
  }

  /** An open request under the latest revision of its key; this object if there is no newer one. */
  Stored revised(Ring ring) {
    Optional<Matter> latest = isOpen() ? matter.map(about -> about.revised(ring)) : matter;
    return latest.equals(matter)
        ? this
        : new Stored(
            latest, accepted, approvals, declined, withdrawn, attempts, last, running, excluded,
            ending);
  }

  /** The state after one more event. */
  Stored apply(RequestEvent event, Ring ring) {
    if (event instanceof RequestEvent.Accepted e) {
      SignedRequest request = SignedRequest.verified(e.signedRequest(), ring);
      Matter about = Matter.of(request, Optional.ofNullable(e.content()), ring);
      return new Stored(
          Optional.of(about),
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
      return new Stored(
          matter,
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
      return new Stored(
          matter, accepted, approvals, declined, withdrawn, attempts, last, false, all, ending);
    }
    return new Stored(
        matter.map(about -> about.after(event)),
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

  /** The signature's octets, if it is signed. */
  Optional<Octets> signature() {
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

  private Stored with(
      Map<String, Map<String, SignedApproval>> newApprovals,
      Map<String, String> newDeclined,
      Map<String, Long> newWithdrawn) {
    return new Stored(
        matter,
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

  /** Names of the devices of the last attempt. */
  List<String> signerNames() {
    return last.map(plan -> plan.signers().stream().map(about()::nameOf).toList())
        .orElse(List.of());
  }
}
