package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.client.ApiClient;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Completes a change of devices in a ring of laptops. A laptop's coordinator and requester come and
 * go with its device, in the same record.
 *
 * @param joining the devices that the record lists for the first time
 * @param replaced the device that is being replaced, in which case one device joins
 */
record LaptopSwap(Ring ring, List<NewDevice> joining, Optional<String> replaced) {
  /** Links each new requester to its holder, and revokes the rest of the replaced laptop. */
  void applyTo(RingChange change) {
    boolean isOfLaptops = !Laptop.in(ring).isEmpty();
    for (NewDevice device : joining) {
      Optional<Laptop> laptop =
          Laptop.ofDevice(device.name(), device.parties().get(0).address())
              .filter(one -> one.parties().size() == device.parties().size());
      if (laptop.isPresent() != isOfLaptops) {
        throw Names.refused(
            isOfLaptops
                ? "this is a ring of laptops: on the new one, run 'countersign ring join --laptop NAME', and use that join request"
                : "%s is a laptop, but this is no ring of laptops: use 'countersign ring join --site' or '--device'"
                    .formatted(device.name()));
      }
      laptop.ifPresent(one -> admit(one, change));
    }
    if (!joining.isEmpty()) {
      retire(ring, replaced.stream().toList(), change);
    }
  }

  private void admit(Laptop laptop, RingChange change) {
    String holder = laptop.holder();
    if (ring.agent(holder).filter(card -> !ring.revokes(card)).isEmpty()) {
      throw Names.refused(
          "%1$s belongs to %2$s, who has no card in this ring: first run 'countersign member add %2$s.enrol --device all'"
              .formatted(laptop.name(), holder));
    }
    for (Laptop other : Laptop.in(ring)) {
      if (other.holder().equals(holder) && !replaced.equals(Optional.of(other.name()))) {
        throw Names.refused(
            "%s would hold two shares: replace %s, or name the new laptop after another holder"
                .formatted(holder, other.name()));
      }
    }
    List<String> keys = Names.activeKeys(ring).stream().sorted().toList();
    change.policy(
        policy -> policy.with(new AccessPolicy.Requester(laptop.requester(), holder, keys)));
  }

  /** Revokes the coordinators and requesters of those leaving devices that are laptops. */
  static void retire(Ring ring, List<String> leaving, RingChange change) {
    leaving.stream()
        .flatMap(name -> Laptop.ofDevice(name, ring.party(name).orElseThrow().address()).stream())
        .flatMap(laptop -> Stream.of(laptop.coordinator(), laptop.requester()))
        .filter(party -> ring.party(party).isPresent() && !ring.revokes(party))
        .forEach(change::revoke);
  }

  /**
   * Refuses to order new shares while a laptop that is to get one is absent. The order could not
   * finish, because a majority's threshold makes every device's acknowledgement necessary. It also
   * refuses a threshold that two separate meetings could reach.
   *
   * @param after the ring's configuration with the order
   */
  static void requireFullMeeting(Ring ring, Configuration after, ApiClient api)
      throws InterruptedException {
    if (Laptop.in(ring).isEmpty()) {
      return;
    }
    List<String> absent =
        api.status().devices().stream()
            .filter(device -> device.state().equals("down"))
            .map(StatusView.DeviceView::name)
            .toList();
    for (String key : Names.activeKeys(ring)) {
      Optional<Custody.Reshare> order = after.policy().custody().reshare(key);
      if (order.isEmpty()) {
        continue;
      }
      List<String> devices = order.get().devices().stream().map(Custody.Holder::device).toList();
      if (2 * order.get().threshold() <= devices.size()) {
        throw Names.refused(
            "two separate meetings could then sign with key %s: give a --threshold above half of the laptops"
                .formatted(key));
      }
      List<String> missing = devices.stream().filter(absent::contains).toList();
      if (!missing.isEmpty()) {
        throw new AdminException(
            AdminException.Reason.CANNOT_SUCCEED,
            "nothing was changed: new shares take a full meeting, and this one lacks %s. Any meeting can revoke a card and a requester with 'countersign member revoke'"
                .formatted(Names.listed(missing)));
      }
    }
  }
}
