package io.countersign.admin.internal.changes.software;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.licences.install.Unpacker;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The ring changes that begin and end an update. */
public final class SoftwareApproval {
  private SoftwareApproval() {}

  /**
   * Reads a tarball to propose. People are not asked for a build that nodes would refuse to unpack.
   */
  public static Software.Build readProposal(Path tarball) throws IOException {
    Software.Build build = Tarball.read(tarball);
    if (Files.isRegularFile(tarball)) {
      Unpacker.check(tarball, "tarball", Unpacker.Limits.forPackage(build.size()));
    }
    return build;
  }

  /**
   * Allows only the current build.
   *
   * @param force true to go on although nodes still run a former build
   */
  public static ChangeResult finish(RingUpdater updater, RunningBuilds running, boolean force)
      throws IOException, InterruptedException {
    Software next = SoftwareChange.finish(updater.ring().software(), running, force);
    return apply(
        updater, next, running, "only version " + next.builds().get(0).version() + " is allowed");
  }

  /**
   * Makes a build the current one. The builds in use stay allowed.
   *
   * @param keep further software hashes that stay allowed
   */
  public static ChangeResult propose(
      RingUpdater updater,
      Software.Build build,
      RunningBuilds reported,
      List<String> keep,
      boolean allowOlder)
      throws IOException, InterruptedException {
    Software now = updater.ring().software();
    if (!allowOlder) {
      now.current().ifPresent(current -> SoftwareChange.requireNotOlder(build, current.version()));
    }
    SoftwareChange.requireCompatible(build);
    updater.requireVersion(Feature.POLICY.version());
    List<String> known = new ArrayList<>(keep);
    known.add(build.hash());
    known.add(SoftwareHash.ofThisProcess().hex());
    RunningBuilds running = reported.completed(known);
    return apply(
        updater,
        SoftwareChange.begin(now, build, running, keep),
        running,
        "version %s is approved; on each machine in turn, install its Debian package and restart the nodes, or run 'countersign node update'. Then run 'countersign ring software --finish'"
            .formatted(build.version()));
  }

  private static ChangeResult apply(
      RingUpdater updater, Software next, RunningBuilds running, String done)
      throws IOException, InterruptedException {
    SoftwareChange.requireSigners(updater.ring(), next, running);
    List<String> atRisk =
        running.where(next::excludes).stream()
            .filter(node ->
                updater
                    .ring()
                    .party(node)
                    .filter(party -> party.role() == Role.DEVICE || party.role() == Role.SERVICE)
                    .isPresent())
            .toList();
    List<String> warnings =
        atRisk.isEmpty()
            ? List.of()
            : List.of(
                "WARNING: not known to run an allowed build, without which they do not arm: "
                    + String.join(", ", atRisk));
    updater.report("software", running.json(next));
    return updater.apply(
        ring -> RingChange.of(ring).policy(policy -> policy.with(next)), warnings, done);
  }
}
