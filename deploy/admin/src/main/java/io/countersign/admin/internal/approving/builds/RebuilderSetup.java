package io.countersign.admin.internal.approving.builds;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.IndexFollower;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.hosts.SiteMachines;
import io.countersign.admin.internal.index.IndexFiles;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.node.internal.rebuilder.RebuilderFile;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Configures an approvers' node as a rebuilder, which approves only files that match those in a
 * directory of its site's own builds. Running it again keeps the node's cards.
 */
public record RebuilderSetup(RingHome here, String node) {
  /** Directories that the systemd unit hides from a node. */
  private static final List<String> HIDDEN =
      List.of(
          "/home",
          "/root",
          "/run/user",
          "/tmp",
          "/var/tmp",
          "/dev",
          "/var/lib/countersign",
          "/var/lib/countersign-serve");

  /**
   * Configures the directory of builds. For a site's node, also writes and returns the offer of its
   * machines.
   *
   * @param published the URL or directory at which the builds are published
   */
  public Optional<OutputFile> apply(Path builds, Optional<String> published)
      throws IOException, InterruptedException {
    RingHome.requireOwn(here.home());
    RingFolder.NodeFolder folder = here.node(node);
    NodeConfig config = NodeConfigReader.read(folder.config());
    if (config.role() != Role.AGENTS) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "%s has the role %s: give --builds to an approvers' node"
              .formatted(node, config.role().label()));
    }
    Path directory = builds.toAbsolutePath().normalize();
    requireVisible(directory);
    requireVisible(RebuilderFile.usable(directory));
    Optional<String> place = published.map(IndexFollower::checkedPlace);
    place.filter(one -> !IndexFiles.isUrl(one)).map(Path::of).ifPresent(this::requireVisible);
    PrivateFiles.replace(
        folder.path().resolve(RebuilderFile.NAME), new RebuilderFile(directory, place).text());

    SiteApprovers approvers = new SiteApprovers(here);
    if (!approvers.is(node) || approvers.node().isEmpty()) {
      return Optional.empty();
    }
    Ring ring = approvers.ring();
    SiteMachines machines = SiteMachines.of(ring, folder).orElseThrow();
    OutputFile offer =
        machines.offer(MachineOffer.Duty.REBUILDER, highestQuorum(ring, machines.site()));
    approvers.wake(node);
    return Optional.of(offer);
  }

  private void requireVisible(Path directory) {
    if (SystemPlace.forHome(here.home()).isPresent()
        && HIDDEN.stream().anyMatch(directory::startsWith)) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "the node's systemd unit cannot read "
              + directory
              + ": use a directory such as /srv/builds");
    }
  }

  private static int highestQuorum(Ring ring, String site) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && key.record().quorums().containsKey(site))
        .mapToInt(key -> ring.quorum(key, site))
        .max()
        .orElse(KeyRecord.MIN_QUORUM);
  }
}
