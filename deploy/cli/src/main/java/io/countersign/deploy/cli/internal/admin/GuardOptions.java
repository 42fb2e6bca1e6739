package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.policy.GuardChangeText;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SatellitePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code admin guard}. A setting that is not given keeps its value. */
public final class GuardOptions {
  /**
   * Preferred interval between queries to a satellite. It is clamped so that each permission's
   * lifetime sees 10 to 50 queries.
   */
  private static final long ASK_MILLIS = 1000;

  private static final int PER_WORD_LEAST = 10;
  private static final int PER_WORD_MOST = 50;

  @Option(
      names = "--sources",
      split = ",",
      paramLabel = "NAME",
      description = "The heartbeat sources that a device listens to.")
  private @Nullable List<String> sources;

  @Option(
      names = "--need",
      paramLabel = "K",
      description = "Number of sources that a device must hear.")
  private @Nullable Integer need;

  @Option(
      names = "--disarm-after",
      paramLabel = "DURATION",
      converter = DurationConverter.Millis.class,
      description =
          "Time without heartbeats after which a device stops signing, such as 30s. A"
              + " satellite's permission lasts equally long (a bare number is milliseconds).")
  private @Nullable Duration disarmAfter;

  @Option(
      names = "--erase-after",
      paramLabel = "DURATION|never",
      converter = DurationConverter.EraseAfter.class,
      description =
          "Time without heartbeats after which a running device permanently destroys its"
              + " shares, such as 3d (a bare number is milliseconds).")
  private @Nullable Duration eraseAfter;

  @Option(
      names = "--satellites",
      split = ",",
      paramLabel = "NAME",
      description = "The satellites that a device asks for permission, or 'none'.")
  private @Nullable List<String> satellites;

  @Option(
      names = "--need-satellites",
      paramLabel = "K",
      description = "Number of satellites whose permission a device needs.")
  private @Nullable Integer needSatellites;

  @Option(
      names = "--erase-when-off",
      paramLabel = "true|false",
      description =
          "If true, a device destroys its shares when that many satellites report it switched"
              + " off.")
  private @Nullable Boolean eraseWhenOff;

  /**
   * Returns the change that the options describe.
   *
   * @param devices the devices to change, or empty for all
   * @throws CommandFailure if a device has no guard, or the resulting policy is invalid
   */
  public RingChange of(Ring ring, List<String> devices) {
    RingChange change = RingChange.of(ring);
    current(ring, devices).forEach(old -> change.guard(checked(old)));
    return change;
  }

  /**
   * Describes the change that {@link #of} would make. Empty if it changes nothing.
   *
   * @throws CommandFailure as {@link #of}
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
    devicesByChange.forEach(
        (change, names) -> {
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
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.REFUSED,
                    "'" + Name.printable(device) + "' is not a device with a guard"));
  }

  private GuardPolicy checked(GuardPolicy old) {
    try {
      return changed(old);
    } catch (IllegalArgumentException | EvidenceException e) {
      throw new CommandFailure(
          ExitCode.REFUSED, "guard of " + old.device() + ": " + e.getMessage());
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
                Math.max(Math.min(ASK_MILLIS, millis / PER_WORD_LEAST), millis / PER_WORD_MOST)),
            or(eraseWhenOff, old.eraseWhenOff())));
  }

  private static int majority(List<String> all) {
    return all.size() / 2 + 1;
  }

  private static <T> T or(@Nullable T given, T old) {
    return given == null ? old : given;
  }
}
