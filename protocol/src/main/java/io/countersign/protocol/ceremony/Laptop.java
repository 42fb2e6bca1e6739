package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.MeetingHosts;
import io.countersign.protocol.internal.record.RingSites;
import java.util.List;
import java.util.Optional;

/**
 * One share holder's laptop, in a ring that consists only of laptops and signs when their holders
 * meet. Each runs a signing device, a coordinator and a requester; this record derives their names
 * and addresses. The ring's configuration lists only those parties, so a laptop is recognized by
 * its device's host name.
 *
 * @param name the name of the laptop and of its device: {@code HOLDER-laptop}, with a number at the
 *     end for a successor
 */
public record Laptop(String name) {
  public static final String REQUESTER_SUFFIX = "-requester";

  /** The longest name of a holder that leaves room for all suffixes and a successor's digit. */
  public static final int LONGEST_HOLDER = 12;

  private static final String SUFFIX = "-laptop";
  private static final int DEVICE_PORT = 7100;
  private static final int COORDINATOR_PORT = 7103;
  private static final int API_PORT = 7443;

  /** Returns a holder's first laptop. */
  public static Laptop of(String holder) {
    return new Laptop(holder + SUFFIX);
  }

  /** Returns the laptops whose devices are not revoked; none for any other kind of ring. */
  public static List<Laptop> in(Ring ring) {
    return ring.inForce(Role.DEVICE).stream()
        .flatMap(device -> ofDevice(device.name(), device.address()).stream())
        .toList();
  }

  /** Returns the laptops of a new ring; none for any other kind of ring. */
  public static List<Laptop> in(Plan plan) {
    return plan.seats(Role.DEVICE).stream()
        .flatMap(device -> ofDevice(device.name(), device.address()).stream())
        .toList();
  }

  /** Returns the laptop that has the device of this name and address, if it is a laptop's. */
  public static Optional<Laptop> ofDevice(String device, String address) {
    return Optional.of(new Laptop(device))
        .filter(laptop -> laptop.hasValidName() && laptop.deviceAddress().equals(address));
  }

  /** Returns true if the name has the required form, and is short enough for its parties'. */
  public boolean hasValidName() {
    return MeetingHosts.covers(host()) && Name.isValid(coordinator());
  }

  /** Returns the name of the holder's card. */
  public String holder() {
    return name.substring(0, name.lastIndexOf(SUFFIX));
  }

  public String coordinator() {
    return name + RingSites.COORDINATOR_SUFFIX;
  }

  public String requester() {
    return name + REQUESTER_SUFFIX;
  }

  /** Returns true if the laptop may attend no meeting, because its requester is revoked. */
  public boolean isExcludedFrom(Ring ring) {
    return ring.revokes(requester());
  }

  /** Returns the host name that {@link MeetingHosts} resolves. */
  public String host() {
    return name + ".invalid";
  }

  public String deviceAddress() {
    return host() + ":" + DEVICE_PORT;
  }

  public String coordinatorAddress() {
    return host() + ":" + COORDINATOR_PORT;
  }

  public String apiAddress() {
    return host() + ":" + API_PORT;
  }

  /** Returns its device, its coordinator and its requester, in that order. */
  public List<Plan.Seat> seats() {
    return List.of(
        new Plan.Seat(name, Role.DEVICE.label(), deviceAddress()),
        new Plan.Seat(coordinator(), Role.COORDINATOR.label(), coordinatorAddress(), apiAddress()),
        new Plan.Seat(requester(), Role.REQUESTER.label(), ""));
  }

  /** Returns the names of its {@link #seats}. */
  public List<String> parties() {
    return seats().stream().map(Plan.Seat::name).toList();
  }
}
