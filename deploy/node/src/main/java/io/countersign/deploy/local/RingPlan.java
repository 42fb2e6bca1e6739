package io.countersign.deploy.local;

import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The parameters of a local ring.
 *
 * @param ring its name
 * @param bits modulus length of both keys: 2048, 3072 or 4096
 * @param threshold the devices needed to sign, and their total
 * @param guarding the heartbeat settings
 * @param split true if each device's message server is a separate process
 * @param coordinators 1, or 3 to 9
 */
public record RingPlan(
    String ring,
    int bits,
    Threshold threshold,
    Guarding guarding,
    boolean split,
    int coordinators) {
  /** Agents registered at each device. */
  public static final int AGENTS = 3;

  /** Approvals needed at each device. */
  public static final int QUORUM = 2;

  private static final List<Integer> SIZES = List.of(2048, 3072, 4096);
  private static final int MOST_SOURCES = 9;

  /** Name prefix of heartbeat sources. */
  static final String SOURCE_PREFIX = "pulse-";

  /** Name prefix of satellites. */
  static final String SATELLITE_PREFIX = "sat-";

  /**
   * The heartbeat settings of a local ring's devices.
   *
   * @param sources 0 (no guard) to 9 heartbeat sources, of which a majority is needed
   * @param satellites 0 to 9, of which a majority is needed; requires sources
   * @param period the interval between heartbeats
   * @param disarmAfter silence after which a device stops signing
   * @param eraseAfter silence after which a device destroys its shares
   */
  public record Guarding(
      int sources, int satellites, Duration period, Duration disarmAfter, Duration eraseAfter) {
    /** Devices without a guard. */
    public static final Guarding NONE =
        new Guarding(0, Duration.ofSeconds(1), Duration.ofSeconds(15), Duration.ofDays(1));

    /**
     * @throws IllegalArgumentException if a value is out of range
     */
    public Guarding {
      if (sources < 0 || sources > MOST_SOURCES) {
        throw new IllegalArgumentException(
            "heartbeat sources must be 0 to " + MOST_SOURCES + ", got " + sources);
      }
      if (satellites < 0 || satellites > MOST_SOURCES || satellites > 0 && sources == 0) {
        throw new IllegalArgumentException(
            "satellites must be 0 to "
                + MOST_SOURCES
                + ", and none without heartbeat sources, got "
                + satellites
                + " with "
                + sources
                + " sources: add --heartbeat-sources 3");
      }
      if (sources > 0) {
        new HeartbeatPolicy(1, List.of("any"), disarmAfter, eraseAfter);
      }
    }

    /** Creates settings without satellites. */
    public Guarding(int sources, Duration period, Duration disarmAfter, Duration eraseAfter) {
      this(sources, 0, period, disarmAfter, eraseAfter);
    }

    /** Returns the number of sources that a device must hear: a majority. */
    public int need() {
      return sources / 2 + 1;
    }

    /** Returns the number of satellites that must allow a device to continue: a majority. */
    public int needSatellites() {
      return satellites / 2 + 1;
    }

    public List<String> satelliteNames() {
      return IntStream.rangeClosed(1, satellites).mapToObj(i -> SATELLITE_PREFIX + i).toList();
    }

    /** Returns the names of the heartbeat sources. */
    public List<String> names() {
      return IntStream.rangeClosed(1, sources).mapToObj(i -> SOURCE_PREFIX + i).toList();
    }

    /** Returns these devices' guard policies for the configuration record. */
    public List<GuardPolicy> policies(List<String> devices) {
      if (sources == 0) {
        return List.of();
      }
      PlanGuard guard =
          new PlanGuard(
              need(),
              needSatellites(),
              List.of(),
              period.toMillis(),
              disarmAfter.toMillis(),
              eraseAfter.toMillis());
      return devices.stream().map(d -> guard.policy(d, names(), satelliteNames())).toList();
    }
  }

  /** A ring with one coordinator. */
  public RingPlan(String ring, int bits, Threshold threshold, Guarding guarding, boolean split) {
    this(ring, bits, threshold, guarding, split, 1);
  }

  /** A ring without separate message servers. */
  public RingPlan(String ring, int bits, Threshold threshold, Guarding guarding) {
    this(ring, bits, threshold, guarding, false);
  }

  /** A ring whose devices have no guard. */
  public RingPlan(String ring, int bits, Threshold threshold) {
    this(ring, bits, threshold, Guarding.NONE, false);
  }

  /**
   * @throws IllegalArgumentException if a value is out of range
   * @throws io.countersign.protocol.evidence.EvidenceException if the name is invalid
   */
  public RingPlan {
    Name.require("ring", ring);
    if (!SIZES.contains(bits)) {
      throw new IllegalArgumentException("bits must be one of " + SIZES + ", got " + bits);
    }
    if (threshold.n() > Names.DEVICES.size()) {
      throw new IllegalArgumentException(
          "a ring on one machine has at most %d devices, got %d: a ceremony's file can name more"
              .formatted(Names.DEVICES.size(), threshold.n()));
    }
    if (coordinators < 1 || coordinators == 2 || coordinators > MOST_SOURCES) {
      throw new IllegalArgumentException(
          "coordinators must be 1, or 3 to %d, got %d%s"
              .formatted(
                  MOST_SOURCES,
                  coordinators,
                  coordinators == 2 ? ": a majority of two is both, so neither may be lost" : ""));
    }
  }

  List<String> coordinatorNames() {
    return coordinators == 1
        ? List.of(Names.COORDINATOR)
        : IntStream.rangeClosed(1, coordinators)
            .mapToObj(i -> Names.COORDINATOR + "-" + i)
            .toList();
  }

  /** Returns the names of the separate message servers. */
  List<String> messageServers() {
    return split ? devices().stream().map(Names::messageServer).toList() : List.of();
  }

  /** Returns the device names in the order of their share indexes. */
  public List<String> devices() {
    return Names.DEVICES.subList(0, threshold.n());
  }

  /**
   * Returns the agents who may switch devices off at a satellite: the first agent of each device.
   */
  public List<String> operators() {
    return devices().stream().map(device -> agents(device).get(0)).toList();
  }

  /** Returns the names of the agents registered at a device. */
  public List<String> agents(String device) {
    int first = Names.DEVICES.indexOf(device) * AGENTS;
    return Names.PEOPLE.subList(first, first + AGENTS);
  }
}
