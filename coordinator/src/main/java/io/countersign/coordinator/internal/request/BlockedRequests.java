package io.countersign.coordinator.internal.request;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.assessment.internal.BlockedRequest;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers since when each approved request has been unable to get its signature, so that {@code
 * status} can name those that are stuck. A restart of the coordinator resets the times.
 * Thread-safe.
 */
public final class BlockedRequests implements Extension {
  private static final Id ID = new Id();

  private final Map<String, BlockedRequest> byId = new ConcurrentHashMap<>();

  BlockedRequests() {}

  public static BlockedRequests get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Records a request as blocked, or forgets it, according to its latest view. */
  public void update(RequestState stored, RequestView view, QuorumView quorumView, Instant now) {
    if (!isBlocked(stored, view, quorumView)) {
      byId.remove(view.id());
      return;
    }
    byId.compute(
        view.id(),
        (id, before) ->
            new BlockedRequest(
                id,
                view.key(),
                before == null ? now.getEpochSecond() : before.since(),
                view.missing()));
  }

  /**
   * Returns true for an approved request that lacks something, such as a device. Being held by a
   * pause or a rule does not count. Nor does an unlock request, which may have to wait for its
   * resharing.
   */
  private static boolean isBlocked(RequestState stored, RequestView view, QuorumView quorumView) {
    boolean approved =
        view.state().equals(RequestView.WAITING) || view.state().equals(RequestView.SIGNING);
    return approved
        && !view.missing().isEmpty()
        && !stored.isUnlock()
        && quorumView.whyPaused().isEmpty()
        && quorumView.whyHeld().isEmpty();
  }

  /** Returns the request of each key that has been blocked longest. */
  public List<BlockedRequest> oldestOfEachKey() {
    Map<String, BlockedRequest> byKey = new TreeMap<>();
    byId.values().stream()
        .sorted(
            Comparator.comparingLong(BlockedRequest::since).thenComparing(BlockedRequest::request))
        .forEach(request -> byKey.putIfAbsent(request.key(), request));
    return List.copyOf(byKey.values());
  }

  private static final class Id extends AbstractExtensionId<BlockedRequests> {
    @Override
    public BlockedRequests createExtension(ExtendedActorSystem system) {
      return new BlockedRequests();
    }
  }
}
