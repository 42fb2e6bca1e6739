package io.countersign.admin.internal.changes.policy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SatellitePolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change of devices' heartbeat and satellite rules. A setting that is null keeps its value. */
public record GuardChange(
    @Nullable List<String> sources,
    @Nullable Integer need,
    @Nullable Duration disarmAfter,
    @Nullable Duration eraseAfter,
    @Nullable List<String> satellites,
    @Nullable Integer needSatellites,
    @Nullable Boolean eraseWhenOff) {
  /**
   * Preferred interval between queries to a satellite. It is clamped so that each permission's
   * lifetime sees 10 to 50 queries.
   */
  private static final long ASK_MILLIS = 1000;

  private static final int QUERIES_LEAST = 10;
  private static final int QUERIES_MOST = 50;

  /** Has the change confirmed, and applies it to some devices, or to all if none is named. */
  public ChangeResult apply(RingUpdater updater, List<String> devices)
      throws IOException, InterruptedException {
    return updater.apply(
        ring -> of(ring, devices),
        consequences(updater.ring(), devices),
        "guards of "
            + (devices.isEmpty() ? "all devices" : String.join(", ", devices))
            + " changed");
  }

  /**
   * Returns the change that the settings describe.
   *
   * @param devices the devices to change, or empty for all
   * @throws AdminException if a device has no guard, or the resulting policy is invalid
   */
  RingChange of(Ring ring, List<String> devices) {
    RingChange change = RingChange.of(ring);
    current(ring, devices).forEach(old -> change.guard(checked(old)));
    return change;
  }

  /**
   * Describes the change that {@link #of} would make. Empty if it changes nothing.
   *
   * @throws AdminException as {@link #of}
   */
  public List<String> consequences(Ring ring, List<String> devices) {
    Map<List<String>, List<String>> devicesByChange = new LinkedHashMap<>();
    for (GuardPolicy old : current(ring, devices)) {
      List<String> change = GuardChangeText.lines(old, checked(old));
      if (!change.isEmpty()) {
        devicesByChange.computeIfAbsent(change, any -> new ArrayList<>()).add(old.device());
      }
    }
    List<String> lines = new ArrayList<>();
    devicesByChange.forEach((change, names) -> {
      lines.add("This changes the guard of " + String.join(", ", names) + ":");
      change.forEach(line -> lines.add("  " + line));
    });
    return lines;
  }

  /** A service is left out of a change of all guards that erases or asks satellites. */
  private List<GuardPolicy> current(Ring ring, List<String> devices) {
    boolean onlyForDevices =
        eraseAfter != null || satellites != null || needSatellites != null || eraseWhenOff != null;
    return devices.isEmpty()
        ? ring.record().guards().stream()
            .filter(guard -> !onlyForDevices || ring.services().domainOf(guard.device()).isEmpty())
            .toList()
        : devices.stream().map(device -> current(ring, device)).toList();
  }

  private static GuardPolicy current(Ring ring, String device) {
    return ring.guard(device)
        .orElseThrow(() ->
            new AdminException(
                Reason.REFUSED, "'" + Name.printable(device) + "' is not a device with a guard"));
  }

  private GuardPolicy checked(GuardPolicy old) {
    try {
      return changed(old);
    } catch (IllegalArgumentException | EvidenceException e) {
      throw new AdminException(Reason.REFUSED, "guard of " + old.device() + ": " + e.getMessage());
    }
  }

  private GuardPolicy changed(GuardPolicy old) {
    Duration disarm = or(disarmAfter, old.heartbeat().disarmAfter());
    GuardPolicy heard =
        GuardPolicy.of(
            old.device(),
            new HeartbeatPolicy(
                or(need, old.need()),
                or(sources, old.sources()),
                disarm,
                or(eraseAfter, old.heartbeat().eraseAfter())));
    List<String> asked = or(satellites, old.satellites());
    if (asked.isEmpty() || asked.equals(List.of("none"))) {
      return heard;
    }
    long millis = disarm.toMillis();
    return heard.asking(
        new SatellitePolicy(
            or(needSatellites, old.satellites().isEmpty() ? majority(asked) : old.needSatellites()),
            asked,
            disarm,
            Duration.ofMillis(
                Math.max(Math.min(ASK_MILLIS, millis / QUERIES_LEAST), millis / QUERIES_MOST)),
            or(eraseWhenOff, old.eraseWhenOff())));
  }

  private static int majority(List<String> all) {
    return all.size() / 2 + 1;
  }

  private static <T> T or(@Nullable T given, T old) {
    return given == null ? old : given;
  }
}
