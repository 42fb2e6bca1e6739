package io.countersign.admin.internal.changes;

import io.countersign.admin.internal.approving.unlock.UnlockRequests;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.PendingRequests;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Submits an unlock request ({@link AdvanceUnlock}) for each locked key that a proposed
 * configuration change reshares. Only approvers can open such a key's shares. They then decide on
 * the change and the unlocking at once, and no command has to wait for them.
 */
final class OrderUnlocks {
  private final Session session;
  private final List<String> filed = new ArrayList<>();

  OrderUnlocks(Session session) {
    this.session = session;
  }

  /**
   * Submits the unlock requests that are not open yet. Call it before approvers can see the
   * record's request.
   */
  void file(Configuration next, PendingRequests.Spec record, String note)
      throws IOException, InterruptedException {
    Ring ring = session.ring();
    String name = AdvanceUnlock.name(ring.sequence() + 1, record.digest().hex());
    for (String key : keys(ring, next)) {
      List<String> devices = Roster.of(next).devices(session.key(key).record());
      UnlockDocument unlock =
          UnlockDocument.of(
              ring, key, devices, AdvanceUnlock.hashOf(record.content().orElseThrow()));
      try {
        Optional<RequestView> open = open(key, name);
        filed.add(
            (open.isPresent()
                    ? open.get()
                    : UnlockRequests.submit(session, unlock, name, record.validity(), note))
                .id());
        if (!key.equals(RingRecord.SWA)) {
          session
              .listener()
              .progress(
                  "approving the change also unlocks key %s for it; that key's other approvers find the request in their inbox"
                      .formatted(key));
        }
      } catch (ApiException e) {
        // A full queue keeps a place for the record, so no failure here may stop the change.
        session
            .listener()
            .progress(
                "key %s cannot be unlocked with the change (%s): once it is approved, run 'countersign key unlock %s --card FILE'"
                    .formatted(key, e.getMessage(), key));
      }
    }
  }

  /** Cancels the requests, because their record will not be signed. */
  void cancel() throws InterruptedException {
    for (RequestView view : filed.isEmpty() ? List.<RequestView>of() : session.api().requests()) {
      if (filed.contains(view.id()) && !view.over()) {
        var _ = session.api().cancel(view.id());
      }
    }
  }

  private Optional<RequestView> open(String key, String name) throws InterruptedException {
    return session.api().requests().stream()
        .filter(view -> !view.over() && view.key().equals(key) && view.name().equals(name))
        .filter(view -> view.requester().equals(session.config().requester()))
        .findFirst();
  }

  /**
   * Returns the keys to unlock. A locked admin key is included, because it must sign the
   * resharing's last record even if another key's approvers decide late.
   */
  private List<String> keys(Ring ring, Configuration next) throws InterruptedException {
    Custody custody = ring.policy().custody();
    List<String> keys = new ArrayList<>();
    for (Custody.Reshare order : next.policy().custody().reshares()) {
      String key = order.key();
      if (Feature.ONE_ROUND_REFRESH.in(ring.formatVersion())
          && order.ordered() == ring.sequence()
          && !key.equals(RingRecord.SWA)
          && isShut(custody, key)) {
        keys.add(key);
      }
    }
    if (!keys.isEmpty() && custody.unlock(RingRecord.SWA).equals(Custody.Storage.REQUEST)) {
      keys.add(RingRecord.SWA);
    }
    return keys;
  }

  private boolean isShut(Custody custody, String key) throws InterruptedException {
    return custody.unlock(key).equals(Custody.Storage.REQUEST)
        || (custody.isLocked(key) && !UnlockRequests.locked(session.api().locks(), key).isEmpty());
  }
}
