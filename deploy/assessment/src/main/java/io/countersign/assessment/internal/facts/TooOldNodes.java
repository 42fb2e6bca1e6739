package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Software;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the nodes whose release is too old to run beside this one.
 *
 * <p>No node reports its release, and 0.6.0 to 0.8.0 announce the same record version. So a node of
 * 0.6.0 or 0.7.0 is found by its build: the record names that build with its version, or a
 * coordinator that is too old runs it too.
 */
public final class TooOldNodes {
  /** The oldest release whose nodes and clients work with this one. */
  public static final String OLDEST = "0.8.0";

  public static final String CURE =
      "upgrade the ring to %s first, or stop all its nodes, upgrade each machine and start them again: see docs/operate/older-rings.md"
          .formatted(OLDEST);

  /** The record version that {@link #OLDEST} announces. */
  private static final int ANNOUNCED = 6;

  private static final Pattern EARLIER = Pattern.compile("0\\.[1-7]\\..*");

  private TooOldNodes() {}

  /** Returns true for the version of a build before {@link #OLDEST}. */
  public static boolean isTooOld(String version) {
    return EARLIER.matcher(version).matches();
  }

  /**
   * Returns the unrevoked nodes that are known to be too old, in the order of the record.
   *
   * @param versions the record version that each node announces
   * @param builds each node's software hash, or a prefix of it
   * @param coordinators those that lack a route that {@link #OLDEST} has
   */
  public static List<String> of(
      Ring ring,
      Map<String, Integer> versions,
      Map<String, String> builds,
      Collection<String> coordinators) {
    List<String> oldBuilds =
        Stream.concat(
                ring.software().builds().stream()
                    .filter(build -> isTooOld(build.version()))
                    .map(Software.Build::hash),
                coordinators.stream().map(name -> builds.getOrDefault(name, "")))
            .toList();
    return ring.parties().stream()
        .filter(party -> !party.revoked())
        .map(Ring.Party::name)
        .filter(name ->
            coordinators.contains(name)
                || versions.getOrDefault(name, ANNOUNCED) < ANNOUNCED
                || isAmong(builds.getOrDefault(name, ""), oldBuilds))
        .toList();
  }

  private static boolean isAmong(String build, List<String> hashes) {
    return !build.isEmpty() && hashes.stream().anyMatch(hash -> hash.startsWith(build));
  }

  /** Says what is wrong with these nodes. */
  public static String describe(List<String> nodes) {
    return "%s %s a release before %s, which cannot run beside this one"
        .formatted(String.join(", ", nodes), nodes.size() == 1 ? "runs" : "run", OLDEST);
  }
}
