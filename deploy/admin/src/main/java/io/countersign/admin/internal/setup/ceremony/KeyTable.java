package io.countersign.admin.internal.setup.ceremony;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.FurtherKeys;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.ceremony.internal.JoinLines;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Runs the table, which relays a ceremony's messages, when {@code key add} involves devices on
 * other machines.
 */
public record KeyTable(Path home, Ring ring, Endpoint listen, Clock clock, Listener listener) {
  /** The default in a ring of laptops, whose running meeting occupies the usual port. */
  private static final Endpoint BESIDE_MEETING = new Endpoint("0.0.0.0", 7401);

  public KeyTable {
    if (listen.equals(Table.EVERYWHERE) && !Laptop.in(ring).isEmpty()) {
      listen = BESIDE_MEETING;
    }
  }

  /**
   * Returns true unless this home has all the plan's devices.
   *
   * @param allowed false for a command that never waits for other machines
   * @throws AdminException if the wait is not allowed, or a local ring has lost a device
   */
  public boolean isNeededFor(Plan plan, boolean allowed) {
    RingFolder here = folder().ring();
    List<Plan.Seat> absent = absent(plan);
    for (Plan.Seat device : absent) {
      if (!here.nodeNames().isEmpty() && device.address().startsWith("127.0.0.1:")) {
        throw new AdminException(
            AdminException.Reason.LOCAL,
            "%s must take part, and there is no %s: restore or replace it. If it has another home, use 'countersign key add FILE --output PLAN'"
                .formatted(device.name(), here.node(device.name()).config()));
      }
      if (!allowed) {
        PlanKey key = plan.keys().get(0);
        throw new AdminException(
            AdminException.Reason.LOCAL,
            "%s is on another machine: first run 'countersign key add %s --purpose %s'"
                .formatted(device.name(), key.name(), String.join(",", key.purposes().names())));
      }
    }
    return !absent.isEmpty();
  }

  /**
   * Runs or resumes the ceremony of a file, and returns its plan once the devices have their
   * shares.
   */
  public Plan run(Path file) throws IOException, InterruptedException {
    Plan plan = plan(file);
    CeremonyFailure.requireNone(table(plan).relay(address -> invite(plan, address)));
    return plan;
  }

  /**
   * Returns the plan for a file of keys. An unfinished ceremony is resumed if it fits, and
   * otherwise ended, which is safe because no record lists its keys yet.
   */
  public Plan plan(Path file) throws IOException, InterruptedException {
    FurtherKeys further = new FurtherKeys(home, ring, listener::progress, clock);
    Plan wanted = further.plan(file);
    Optional<Plan> begun = folder().known().filter(Plan::addsKeys);
    if (begun.isEmpty()) {
      return wanted;
    }
    Optional<String> obstacle = obstacle(begun.get(), wanted);
    if (obstacle.isEmpty()) {
      listener.progress("resuming the unfinished ceremony");
      return wanted;
    }
    end(begun.get(), obstacle.get());
    listener.progress(
        "the earlier ceremony is ended, because %s. This is a new one%s"
            .formatted(obstacle.get(), absent(wanted).isEmpty() ? "" : ", with new commands"));
    return further.plan(file);
  }

  private Optional<String> obstacle(Plan begun, Plan wanted) throws IOException {
    if (!begun.equals(wanted)) {
      return Optional.of(
          begun.before().isOf(ring) ? "it was for other keys" : "the ring has changed");
    }
    if (Files.notExists(folder().transcript()) || TableRun.isStopped(folder())) {
      return Optional.of("it was stopped");
    }
    return clock.instant().getEpochSecond() > begun.notAfter()
        ? Optional.of("its plan has expired")
        : Optional.empty();
  }

  private void end(Plan begun, String reason) throws IOException, InterruptedException {
    boolean isLocal = absent(begun).isEmpty();
    InetSocketAddress socket =
        isLocal ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0) : Table.socket(listen);
    try {
      TableRun.withdraw(home, folder(), socket, reason, listener::progress, clock);
    } catch (CeremonyException e) {
      if (!e.fault().check().equals("ceremony:concluded")) {
        throw e;
      }
      // Only its transcript is left to archive.
      CeremonyFailure.requireNone(
          isLocal
              ? new FurtherKeys(home, ring, line -> {}, clock).deal(begun)
              : table(begun).relay(address -> {}));
    }
  }

  /** Returns the plan's devices that this home lacks. */
  private List<Plan.Seat> absent(Plan plan) {
    return plan.seats().stream()
        .filter(seat -> Files.notExists(folder().ring().node(seat.name()).config()))
        .toList();
  }

  private void invite(Plan plan, Endpoint table) {
    RoomScript.summary(plan).forEach(listener::progress);
    listener.progress(
        "Each device's operator runs this on its host, which must reach TCP " + table + ":");
    String address = table.toString().contains("[") ? "'" + table + "'" : table.toString();
    JoinLines.ofDevices(plan, plan.id(), address, RingSites.names(ring))
        .forEach(line -> listener.progress("  " + line));
  }

  private Table table(Plan plan) {
    return new Table(home, LocalSeats.named(plan, List.of()), listen, clock, listener);
  }

  private CeremonyFolder folder() {
    return CeremonyFolder.of(home, ring.name());
  }
}
