package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.hosts.ring.RingCreation;
import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that describe a new local ring: key size, threshold, guards and coordinators. */
public final class NewRingOptions {
  private static final String ON = "on";
  private static final String OFF = "off";

  /** The options that describe keys which people approve. */
  private static final List<String> FOR_PEOPLE =
      List.of(
          "--people",
          "--formats",
          "--type",
          "--unlock",
          "--unattended",
          "--publisher",
          "--repository");

  @Option(
      names = "--bits",
      paramLabel = "2048|3072|4096",
      defaultValue = "3072",
      description = "RSA key size in bits (default: 3072).")
  private int bits;

  @Option(
      names = "--threshold",
      paramLabel = "T",
      description =
          "Devices needed for a signature (default: a majority; 3 where machines approve).")
  private Optional<Integer> threshold = Optional.empty();

  @Option(
      names = "--devices",
      paramLabel = "N",
      description = "Number of devices, at most 16 (default: 3; 5 where machines approve).")
  private Optional<Integer> devices = Optional.empty();

  @Option(
      names = "--heartbeat-sources",
      paramLabel = "M",
      defaultValue = "3",
      description =
          "Number of heartbeat sources, at most 9 (default: 3). A device signs only while it"
              + " hears a majority. With 0, devices have no guard and their shares are always"
              + " usable.")
  private int sources;

  @Option(
      names = "--satellites",
      paramLabel = "M",
      defaultValue = "0",
      description =
          "Number of satellites, at most 9 (default: 0). A device needs the permission of a"
              + " majority, in addition to heartbeats.")
  private int satellites;

  @Option(
      names = "--disarm-after",
      paramLabel = "DURATION",
      defaultValue = "30s",
      converter = DurationConverter.Millis.class,
      description =
          "Time without heartbeats after which a device stops signing (default: 30s; a bare"
              + " number is milliseconds).")
  private Duration disarmAfter = Duration.ZERO;

  @Option(
      names = "--erase-after",
      paramLabel = "DURATION|never",
      defaultValue = "never",
      converter = DurationConverter.EraseAfter.class,
      description =
          "Time without heartbeats after which a running device permanently destroys its"
              + " shares, such as 3d (default: never; a bare number is milliseconds).")
  private Duration eraseAfter = HeartbeatPolicy.NEVER;

  @Option(
      names = "--split",
      paramLabel = "on|off",
      defaultValue = OFF,
      description =
          "With 'on', each device's message server is a separate process, and the device"
              + " accepts no other peer (default: off).")
  private String split = OFF;

  @Mixin private DatabaseOptions database = new DatabaseOptions();

  /**
   * Returns the creation of a ring, and warns if some verifiers would reject one of its keys.
   *
   * @param releaseKeys returns the keys of a ring of people, given their type and size
   * @param type the type that the user chose for them
   */
  RingCreation creation(
      RingOptions options,
      KeySourceOptions keys,
      PeopleOptions people,
      BiFunction<Optional<KeyType>, Integer, ReleaseKeys> releaseKeys,
      Optional<KeyType> type,
      CommandLine.ParseResult parsed,
      Stages stages) {
    Optional<ReleaseKeys> recommended = Optional.empty();
    if (people.areMachines()) {
      refuseOptionsForPeople(parsed);
    } else {
      ReleaseKeys chosen =
          releaseKeys.apply(
              keys.noDealer() ? type.or(() -> Optional.of(KeyType.ED25519)) : type, bits);
      if (keys.noDealer()) {
        chosen.requireNoDealer();
      }
      // An imported key serves the first group, and its users can verify it already.
      int firstNew = parsed.hasMatchedOption("--import-key") ? 1 : 0;
      if (!options.folder().exists()
          && chosen.groups().indexOf(FormatGroup.OPENPGP) >= firstNew
          && !type.equals(Optional.of(KeyType.RSA))) {
        Console.say(SetupReview.ed25519Warning("make the ring with --type rsa"));
      }
      recommended = Optional.of(chosen);
    }
    return new RingCreation(
        options.parties(),
        () -> people.areMachines() ? plan(options.ring()) : plan(options.ring(), majority()),
        database.settings(),
        keys.imported(),
        keys.noDealer(),
        people.settings(),
        recommended,
        stages::begin,
        stages::detail);
  }

  private static void refuseOptionsForPeople(CommandLine.ParseResult parsed) {
    List<String> unfit = FOR_PEOPLE.stream().filter(parsed::hasMatchedOption).toList();
    if (!unfit.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--machines makes a ring without people, whose one key signs any bytes: leave out "
              + String.join(", ", unfit));
    }
  }

  /** Returns the threshold of a ring of people, which is by default that of three sites. */
  private Threshold majority() {
    int n = devices.orElse(Math.max(3, 2 * threshold.orElse(0) - 1));
    return new Threshold(threshold.orElse(n / 2 + 1), n);
  }

  /** Returns the shape of a ring of machines. */
  public RingPlan plan(String ring) {
    return plan(ring, new Threshold(threshold.orElse(3), devices.orElse(5)));
  }

  private RingPlan plan(String ring, Threshold shares) {
    return new RingPlan(
        ring,
        bits,
        shares,
        new RingPlan.Guarding(
            sources,
            satellites,
            Duration.ofMillis(Math.max(100, Math.min(1000, disarmAfter.toMillis() / 10))),
            disarmAfter,
            eraseAfter),
        isSplit(),
        database.coordinators());
  }

  private boolean isSplit() {
    return switch (split) {
      case ON -> true;
      case OFF -> false;
      default ->
          throw new CommandFailure(
              ExitCode.LOCAL, "--split must be on or off, got '" + split + "'");
    };
  }
}
