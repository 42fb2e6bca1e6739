package io.countersign.admin.internal.approving.unlock;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.LockState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Files the requests by which approvers open a key's locked shares. */
public final class UnlockRequests {
  private static final Duration VALIDITY = Duration.ofDays(1);

  static final String NOTHING_TO_OPEN =
      "key %s has unlock = request, no pending resharing and no lock for earlier cards, so there is nothing to unlock: the approvals of each request open its shares";

  private UnlockRequests() {}

  /** Returns the devices that are up, and whose share of a key is locked. */
  public static List<String> locked(LocksView locks, String key) {
    return locks.shares().stream()
        .filter(share -> share.key().equals(key) && share.state().equals(LockState.LOCKED))
        .map(LocksView.Share::device)
        .toList();
  }

  /**
   * Files a request for a key's locked devices, unless this requester has one open for the same
   * order. It does not wait.
   *
   * @return the open request; empty if no share is locked
   * @throws AdminException if the key opens only for single requests, and neither a resharing nor a
   *     change of cards is pending
   */
  public static Optional<RequestView> file(Session session, String name, String note)
      throws IOException, InterruptedException {
    return file(session, name, note, session.api().locks());
  }

  /**
   * Returns true if a running device has a stale lock of the key, which only its cards can open.
   */
  public static boolean isStale(LocksView locks, String key) {
    return locks.shares().stream()
        .anyMatch(share ->
            share.key().equals(key)
                && share.state().equals(LockState.LOCKED)
                && !OpenShares.isLost(share)
                && !share.problem().isEmpty());
  }

  /** Like {@link #file(Session, String, String)}, for a report of the locks that the caller has. */
  public static Optional<RequestView> file(
      Session session, String name, String note, LocksView locks)
      throws IOException, InterruptedException {
    return file(session, name, note, locks, session.api().requests());
  }

  /** The same, for a list of this requester's requests that the caller has too. */
  static Optional<RequestView> file(
      Session session, String name, String note, LocksView locks, List<RequestView> requests)
      throws IOException, InterruptedException {
    Ring ring = session.ring();
    Ring.KeySet key = session.key(name);
    String order = order(ring, name, locks);
    String title = title(name, order);
    List<String> devices =
        OpenShares.toUnlock(
            locks, order.isEmpty() ? List.of() : session.api().custody().orders(), name);
    Optional<RequestView> open =
        requests.stream()
            .filter(view -> !view.over() && view.key().equals(name))
            .filter(view -> !isLinked(ring, view.requester(), session.config().requester()))
            .filter(view ->
                isFiledWithOrder(ring, view)
                    || (view.name().equals(title) && serves(view.devices(), devices)))
            .findFirst();
    if (open.isPresent() || devices.isEmpty()) {
      return open;
    }
    return Optional.of(
        submit(
            session, UnlockDocument.of(ring, key.name(), devices, order), title, VALIDITY, note));
  }

  /** Returns the name of a request, given the id of its resharing or an empty one. */
  static String title(String key, String order) {
    return "unlock-" + key + (order.isEmpty() ? "" : "-for-order-" + order.substring(0, 8));
  }

  /** Returns true for an {@link AdvanceUnlock} that does all that a new request would. */
  private static boolean isFiledWithOrder(Ring ring, RequestView view) {
    Custody custody = ring.policy().custody();
    return !view.key().equals(RingRecord.SWA)
        && custody.unlock(view.key()).equals(Custody.Storage.REQUEST)
        && custody
            .reshare(view.key())
            .filter(order ->
                AdvanceUnlock.sequence(view.name()).equals(Optional.of(order.ordered() + 1)))
            .isPresent();
  }

  /** Signs and submits a new unlock request. */
  public static RequestView submit(
      Session session, UnlockDocument unlock, String title, Duration validity, String note)
      throws IOException, InterruptedException {
    Ring.KeySet key = session.key(unlock.key());
    SignatureAlgorithm algorithm =
        SignatureAlgorithm.fromLabel(
            key.record().algorithms().values().stream()
                .flatMap(List::stream)
                .sorted()
                .findFirst()
                .orElseThrow());
    Octets content = unlock.encode();
    Document document =
        Document.read(
            new ByteArrayInputStream(content.toByteArray()), List.of(algorithm.hashAlgorithm()));
    var spec =
        RequestSpecs.of(
            document,
            title,
            key,
            algorithm,
            SigningRequest.MODE_ANY,
            validity,
            UnlockDocument.PURPOSE);
    return session
        .api()
        .submit(session.requests().create(spec.withNote(note)).jws().text(), content);
  }

  /** A person counts for the unlock request of their card, but not for that of their requester. */
  private static boolean isLinked(Ring ring, String requester, String person) {
    return ring.policy()
        .requester(requester)
        .filter(one -> one.person().equals(person))
        .isPresent();
  }

  /**
   * Returns false if a request waits for a device that a new one would leave out. A device that
   * runs without a share counts as down, and yet would be named again.
   */
  static boolean serves(RequestView.Devices open, List<String> wanted) {
    return wanted.containsAll(open.down());
  }

  /** Returns true if a key opens only for single requests, and no change waits for it. */
  static boolean hasNothingToOpen(Ring ring, String key, LocksView locks) {
    Custody custody = ring.policy().custody();
    return custody.unlock(key).equals(Custody.Storage.REQUEST)
        && orders(ring, key).isEmpty()
        && locks.shares().stream()
            .noneMatch(share -> share.key().equals(key) && !share.problem().isEmpty())
        && (!key.equals(RingRecord.SWA) || custody.leaving().isEmpty());
  }

  private static List<ReshareOrder> orders(Ring ring, String key) {
    return ReshareOrder.pending(ring, Instant.now()).stream()
        .filter(order -> key.equals(RingRecord.SWA) || order.name().equals(key))
        .toList();
  }

  /** Returns the id of the resharing that a key opens for. The admin key commits every order. */
  private static String order(Ring ring, String key, LocksView locks) {
    Custody custody = ring.policy().custody();
    if (!custody.unlock(key).equals(Custody.Storage.REQUEST)) {
      return "";
    }
    List<ReshareOrder> orders = orders(ring, key);
    if (hasNothingToOpen(ring, key, locks)) {
      throw new AdminException(Reason.LOCAL, NOTHING_TO_OPEN.formatted(key));
    }
    return orders.isEmpty() ? "" : orders.get(orders.size() - 1).id().hex();
  }
}
