package io.countersign.assessment.internal.facts;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.wire.LockState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes for {@code status} whether each device of a key has a quorum of approvers, and the key's
 * margin: the number of devices that it can still lose. Not every approver counts for every
 * request, so it tries {@link SampleRequest}s and takes the most favourable.
 */
public final class KeyQuorums {
  private final Shares shares;
  private final Ring ring;
  private final Roster roster;
  private final Ring.KeySet key;
  private final Predicate<String> usable;
  private final List<SampleRequest> samples;

  /**
   * Sample unlock requests, for a key whose shares stay encrypted until approvers unlock them.
   * Empty if the key is not locked, or is unlocked by the approvals of each signing request.
   */
  private final List<SampleRequest> unlocks;

  private final boolean blocked;
  private final SampleRequest best;

  /** Creates the counts, given the people and machines whose cards can be used now. */
  KeyQuorums(Shares shares, Roster roster, Ring.KeySet key, Predicate<String> usable) {
    this.shares = shares;
    this.ring = shares.ring();
    this.roster = roster;
    this.key = key;
    this.usable = usable;
    this.samples = SampleRequest.of(ring.configuration(), ring.formatVersion(), key.record());
    this.unlocks =
        ring.policy().custody().unlock(key.name()).equals(Custody.Storage.ARMING)
            ? SampleRequest.ofUnlock(ring, key.name())
            : List.of();
    this.blocked = samples.stream().noneMatch(this::isStaffed);
    this.best =
        blocked ? SampleRequest.IDEAL : best(samples, shares.holders(key, Share.USABLE::equals));
  }

  public List<SampleRequest> samples() {
    return samples;
  }

  /** Returns true if no requester could get a signature, even with all nodes up and cards valid. */
  public boolean isBlocked() {
    return blocked;
  }

  /** Returns true if the ring's configuration lists enough approvers for a request at t devices. */
  public boolean isStaffed(SampleRequest request) {
    return shares.holders(key).stream().filter(one -> spareOnRecord(request, one) >= 0).count()
        >= key.record().threshold();
  }

  /** Like {@link #spare(String)}, if all nodes were up and all cards renewed. */
  int spareOnRecord(String device) {
    return spareOnRecord(best, device);
  }

  public int spareOnRecord(SampleRequest request, String device) {
    List<String> names =
        shares.approvers(key, device).stream().map(StatusView.AgentView::name).toList();
    return request.count(roster, names, any -> true) - ring.quorum(key, device);
  }

  /**
   * Returns how many approvers a device can lose and still both approve and unlock its share, for
   * the requester with the best margin.
   */
  int spare(String device) {
    return spare(best, device, usable);
  }

  private int spare(SampleRequest request, String device, Predicate<String> present) {
    List<String> names = shares.available(key, device);
    int spare = request.count(roster, names, present) - ring.quorum(key, device);
    Optional<LocksView.Share> lock =
        shares.lock(key, device).filter(one -> one.state().equals(LockState.LOCKED));
    if (lock.isEmpty()) {
      return spare;
    }
    List<String> cards = names.stream().filter(lock.get().agents()::contains).toList();
    int openers =
        unlocks.stream()
            .mapToInt(unlock -> unlock.count(roster, cards, present))
            .max()
            .orElseGet(() -> request.count(roster, cards, present));
    return Math.min(spare, openers - lock.get().need());
  }

  /**
   * Returns the key's margin, given the nodes that are up and the cards that are valid. If the key
   * {@link #isBlocked}, every approver counts here, so that callers do not blame a node for a fault
   * of the configuration.
   */
  Margin margin() {
    return marginAt(shares.holders(key, Share.USABLE::equals));
  }

  /** Like {@link #margin()}, with only these devices. */
  Margin marginAt(List<String> devices) {
    return margin(blocked ? List.of(best) : samples, devices);
  }

  /** Returns the margin of the best placed of some requests, at some devices. */
  public Margin margin(List<SampleRequest> requests, List<String> devices) {
    SampleRequest chosen = best(requests, devices);
    List<String> able = requests.isEmpty() ? List.of() : able(chosen, devices, usable);
    int spare = able.size() - key.record().threshold();
    // One loss costs a device at most one approval, so it stops only those without a spare one.
    long tight = able.stream().filter(device -> spare(chosen, device, usable) == 0).count();
    List<String> needed =
        spare <= 0 || tight <= spare
            ? List.of()
            : shares.status().agents().stream()
                .map(StatusView.AgentView::name)
                .distinct()
                .filter(
                    name -> requests.stream().noneMatch(one -> signsWithout(name, one, devices)))
                .toList();
    return new Margin(key.name(), KeyEpochs.epoch(key), spare, needed, "");
  }

  /** Returns true if these devices could sign without the machine approvers on some nodes. */
  boolean signsAt(List<String> devices, Set<String> lostNodes) {
    Predicate<String> left =
        usable.and(
            name -> ring.agent(name).filter(one -> lostNodes.contains(one.node())).isEmpty());
    return (blocked ? List.of(best) : samples)
        .stream().anyMatch(one -> able(one, devices, left).size() >= key.record().threshold());
  }

  private boolean signsWithout(String absent, SampleRequest request, List<String> devices) {
    return able(request, devices, usable.and(name -> !name.equals(absent))).size()
        >= key.record().threshold();
  }

  private List<String> able(
      SampleRequest request, List<String> devices, Predicate<String> present) {
    return devices.stream().filter(device -> spare(request, device, present) >= 0).toList();
  }

  /** Returns the first of the requests for which the most devices have their quorum. */
  private SampleRequest best(List<SampleRequest> requests, List<String> devices) {
    if (requests.size() == 1) {
      return requests.get(0);
    }
    int limit = able(SampleRequest.IDEAL, devices, usable).size();
    SampleRequest found = SampleRequest.IDEAL;
    int most = -1;
    for (int i = 0; i < requests.size() && most < limit; i++) {
      int count = able(requests.get(i), devices, usable).size();
      if (count > most) {
        most = count;
        found = requests.get(i);
      }
    }
    return found;
  }
}
