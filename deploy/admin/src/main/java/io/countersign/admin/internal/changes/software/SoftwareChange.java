package io.countersign.admin.internal.changes.software;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.licence.Version;
import java.util.List;
import java.util.stream.Stream;

/** Works out the builds of the next record, so that it disarms no node unasked. Pure. */
public final class SoftwareChange {
  private SoftwareChange() {}

  /**
   * Returns the builds of an update. A ring's first build keeps whatever nodes run. Later ones keep
   * only builds that the record names, so a node cannot get its own build allowed by reporting it.
   *
   * @param keep further software hashes to allow
   */
  public static Software begin(
      Software now, Software.Build next, RunningBuilds running, List<String> keep) {
    Stream<String> inUse;
    if (now.builds().isEmpty()) {
      List<String> unknown = running.where(hash -> !hash.isEmpty() && !RunningBuilds.isWhole(hash));
      if (!unknown.isEmpty()) {
        throw refused(
            "only the start of the software hash of %s is known: run 'countersign node software' there, and add --keep HASH"
                .formatted(String.join(", ", unknown)));
      }
      inUse = running.nodes().values().stream().filter(RunningBuilds::isWhole);
    } else {
      boolean keepAll =
          now.current().orElseThrow().hash().equals(next.hash())
              || running.nodes().containsValue("");
      inUse =
          now.builds().stream()
              .filter(build ->
                  keepAll
                      || !now.former().contains(build)
                      || running.nodes().containsValue(build.hash()))
              .map(Software.Build::hash);
    }
    List<Software.Build> former =
        Stream.concat(inUse, keep.stream())
            .distinct()
            .filter(hash -> !hash.equals(next.hash()))
            .map(hash -> now.build(hash).orElse(Software.Build.running(hash)))
            .toList();
    return Software.of(next, former);
  }

  /** Refuses a build that is older than the current one. */
  public static void requireNotOlder(Software.Build next, String current) {
    if (new Version(next.version()).isOlderThan(new Version(current))) {
      throw refused(
          "version %s is older than the ring's %s: add --allow-older to go back to it"
              .formatted(next.version(), current));
    }
  }

  /**
   * Returns only the current build.
   *
   * @param force true to drop a build that nodes still run
   */
  public static Software finish(Software now, RunningBuilds running, boolean force) {
    Software.Build current =
        now.current()
            .orElseThrow(() ->
                refused(
                    "the record names no build: run 'countersign ring software TARBALL' first"));
    List<String> behind =
        running.where(hash -> now.former().stream().anyMatch(build -> build.hash().equals(hash)));
    if (!behind.isEmpty() && !force) {
      throw refused(
          "these nodes still run a former build: %s. Upgrade their machines (Debian package, or 'countersign node update'), or add --force to leave them behind"
              .formatted(String.join(", ", behind)));
    }
    return Software.of(current, List.of());
  }

  /**
   * Refuses builds that too few of the admin key's devices run. The others would refuse to sign,
   * and the votes of the rest would block other records until the request expires.
   */
  public static void requireSigners(Ring ring, Software next, RunningBuilds running) {
    List<String> devices =
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(device -> ring.swa().indexOf(device).isPresent())
            .toList();
    List<String> lost = devices.stream().filter(one -> running.isExcluded(one, next)).toList();
    if (devices.size() - lost.size() < ring.swa().record().threshold()) {
      throw refused(
          "it would disarm %s, and the ring could not sign another record. First upgrade their machines (Debian package, or 'countersign node update')"
              .formatted(String.join(", ", lost)));
    }
  }

  private static AdminException refused(String why) {
    return new AdminException(Reason.REFUSED, "nothing was changed: " + why);
  }

  /** Refuses a build that cannot run beside this release. */
  public static void requireCompatible(Software.Build build) {
    if (TooOldNodes.isTooOld(build.version())) {
      throw refused(
          "version %s cannot run beside this release: go back to %s first, and use its commands from there"
              .formatted(build.version(), TooOldNodes.OLDEST));
    }
  }
}
