package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.io.IOException;
import java.util.List;

/** The checks before running devices get separate message servers. */
final class ServerAddition {
  private ServerAddition() {}

  /** Returns the device that a message server of this name would serve. */
  static String requireDevice(Ring ring, String server) {
    return ring.inForce(Role.DEVICE).stream()
        .map(Ring.Party::name)
        .filter(device -> server.equals(device + Ring.MESSAGE_SERVER_SUFFIX))
        .findFirst()
        .orElseThrow(() ->
            new AdminException(
                Reason.REFUSED,
                "a message server is named DEVICE-server, and '%s' names no unrevoked device: see 'countersign status'"
                    .formatted(Name.printable(server))));
  }

  /**
   * Refuses if a device would miss the record, or if a wrong address would needlessly leave the
   * admin key unable to correct it.
   *
   * @return the warnings to confirm
   */
  static List<String> check(RingUpdater updater, List<JoinRequest> requests, boolean isLocal)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    List<String> devices =
        requests.stream()
            .filter(one -> one.role() == Role.MESSAGE_SERVER && ring.party(one.name()).isEmpty())
            .map(one -> requireDevice(ring, one.name()))
            .toList();
    if (devices.isEmpty()) {
      return List.of();
    }
    List<String> running =
        updater.session().api().status().devices().stream()
            .filter(one ->
                !List.of("down", "halted", "revoked", "record-differs").contains(one.state()))
            .map(StatusView.DeviceView::name)
            .toList();
    for (String device : devices) {
      if (!running.contains(device)) {
        throw new AdminException(
            Reason.CANNOT_SUCCEED,
            "nothing was changed: %s would miss the record. Repeat this command once 'countersign status' shows it up"
                .formatted(device));
      }
    }
    var admin = ring.swa().record();
    long others =
        admin.devices().stream()
            .filter(one -> running.contains(one.name()) && !devices.contains(one.name()))
            .count();
    long all = admin.devices().stream().filter(one -> !ring.revokes(one.name())).count();
    boolean needed = !isLocal && others < admin.threshold();
    if (needed && all > admin.threshold()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "nothing was changed: the admin key could not sign until the new message servers run. Start the other devices, and add one server at a time");
    }
    updater.requireVersion(Feature.ADDED_SERVERS.version());
    return devices.stream()
        .map(device ->
            "%s restarts, and is down until its message server runs. Keys with unlock = arming come back locked."
                    .formatted(device)
                + (needed
                    ? " Check the address: without this device, no record can correct it."
                    : ""))
        .toList();
  }
}
