package io.countersign.admin.internal.approving;

import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.util.List;
import java.util.function.Predicate;

/**
 * The effects of one approver's decision. The rules come from the ring's record, and the other
 * approvals from the coordinator's claim.
 */
record Effects(Ring ring, SigningRequest request, RequestView view, String agent) {

  String ofApproving() {
    if (view.over()) {
      return "the request has ended: this changes nothing";
    }
    if (hasQuorums(view.people().approved()::contains)) {
      return "it has enough approvals already";
    }
    if (!hasQuorums(name -> name.equals(agent) || view.people().approved().contains(name))) {
      return "yours is not the last approval: others must approve too";
    }
    boolean ready = view.devices().have() >= view.devices().need();
    return "yours is the last approval: this "
        + result()
        + (ready ? " now" : " once enough devices are up");
  }

  String ofRefusing() {
    if (ring.policy().kind(agent) == AgentKind.PERSON) {
      if (RequestKind.of(request) == RequestKind.GRANT) {
        return "ends the grant for everyone";
      }
      if (ring.settings(request.key()).veto()) {
        return "ends the request for everyone, because key " + request.key() + " has a veto";
      }
    }
    List<String> refused =
        view.people().declined().stream()
            .filter(RequestView.DeclinedView::lasting)
            .map(RequestView.DeclinedView::agent)
            .toList();
    return hasQuorums(name -> !name.equals(agent) && !refused.contains(name))
        ? "is final for you, but others can still approve the request"
        : "is final, and leaves too few others to approve the request";
  }

  private String result() {
    return switch (RequestKind.of(request)) {
      case ADMIN -> "signs the change";
      case BATCH -> "signs the whole batch";
      case GRANT -> "gives the grant";
      case UNLOCK -> "opens the shares";
      case UNWRAP -> "releases the secret";
      case DOCUMENT, X509, CRL, OCSP, CSR, CMS, JWS, TIMESTAMP, SSH, LICENCE, SLICE, UNKNOWN ->
          "signs";
    };
  }

  /** Returns true if these approvers make the quorums of enough devices. */
  private boolean hasQuorums(Predicate<String> approvers) {
    return ring.key(request.key())
        .map(Ring.KeySet::record)
        .filter(key ->
            key.devices().stream().filter(device -> hasQuorum(device.name(), approvers)).count()
                >= key.threshold())
        .isPresent();
  }

  private boolean hasQuorum(String device, Predicate<String> approvers) {
    Quorum quorum = Quorum.of(ring, request, device);
    return !ring.revokes(device)
        && quorum.entitled().stream()
                .filter(one -> !ring.revokes(one) && approvers.test(one.name()))
                .count()
            >= quorum.need();
  }
}
