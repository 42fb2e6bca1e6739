package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parties of one ring that are installed in a home directory.
 *
 * @param ring the ring's name
 * @param listener hears of the work on them
 */
public record RingHome(Path home, String ring, Listener listener) {
  public RingFolder folder() {
    return RingFolder.of(home, ring);
  }

  /** Returns the ring's directory, and fails if this machine has no party of it. */
  public RingFolder existing() {
    return existing(SystemPlace.PACKAGED);
  }

  RingFolder existing(SystemPlace packaged) {
    RingFolder folder = folder();
    if (!folder.exists() && !folder.hasRequester() && folder.nodeNames().isEmpty()) {
      List<String> others = rings(home).stream().filter(name -> !name.equals(ring)).toList();
      throw new AdminException(
          Reason.LOCAL,
          "there is no ring "
              + ring()
              + " in "
              + home()
              + (home.equals(packaged.home()) || !Files.isDirectory(packaged.home())
                  ? ": "
                  : ". For the nodes of the Debian package, run the command with sudo and --home %s. Otherwise "
                      .formatted(packaged.home()))
              + (others.isEmpty() ? "" : "name one of " + others + " with --ring, or ")
              + (FileAccess.usesAcls(home)
                  ? "make a requester with 'countersign node new NAME --role requester'"
                  : "create and start it with countersign up"));
    }
    return folder;
  }

  /** Returns the home's only ring, if it has or had a requester here and runs on other machines. */
  public static Optional<String> onlyRemote(Path home) {
    List<String> rings = rings(home);
    return rings.stream()
        .filter(name -> rings.size() == 1)
        .filter(
            name -> RingFolder.of(home, name).hasRequester() || RingFolder.of(home, name).exists())
        .filter(name ->
            RingFolder.of(home, name).nodeNames().isEmpty() || isLaptop(RingFolder.of(home, name)))
        .findFirst();
  }

  /** Returns the only ring in the home of the Debian package, if that is the given one. */
  public static Optional<String> onlyPackaged(Path home) {
    return SystemPlace.forHome(home)
        .map(place -> rings(home))
        .filter(rings -> rings.size() == 1)
        .map(rings -> rings.get(0));
  }

  private static List<String> rings(Path home) {
    try (Stream<Path> entries = Files.list(home.resolve("rings"))) {
      return entries
          .map(one -> one.getFileName().toString())
          .filter(Name::isValid)
          .sorted()
          .toList();
    } catch (IOException none) {
      return List.of();
    }
  }

  /** Returns a node's directory, and fails if the ring has no such node here. */
  public RingFolder.NodeFolder node(String name) {
    RingFolder folder = existing();
    if (!folder.nodeNames().contains(name)) {
      throw new AdminException(
          Reason.LOCAL,
          "ring " + ring() + " has no node '" + name + "'; it has " + folder.nodeNames());
    }
    return folder.node(name);
  }

  /**
   * Returns a home directory, unless root would write into another user's. That user's node could
   * not read the files, and could redirect the writes with links.
   */
  public static Path requireOwn(Path home) throws IOException {
    if (FileAccess.usesAcls(home)) {
      return home; // On Windows, root is a name like any other, and there is no sudo.
    }
    String owner = Files.exists(home) ? Files.getOwner(home).getName() : "root";
    if (System.getProperty("user.name").equals("root") && !owner.equals("root")) {
      throw new AdminException(
          Reason.LOCAL, home + " belongs to " + owner + ": run this command with sudo -u " + owner);
    }
    return home;
  }

  /** Returns the configurations of the nodes that could start. */
  public static List<NodeConfig> nodes(RingFolder folder, Listener listener) {
    List<NodeConfig> all = new ArrayList<>();
    for (String name : folder.nodeNames()) {
      try {
        all.add(NodeConfigReader.read(folder.node(name).config()));
      } catch (ConfigException e) {
        listener.progress(name + " is left out, because it cannot start: see 'countersign doctor'");
      }
    }
    return all;
  }

  /** Reads the records that a node has. */
  public static Ring ringOf(NodeConfig config) throws IOException {
    return VerifiedRecords.load(config.recordFile(), config.recordPin());
  }

  /** Returns true if a local ring's supervisor keeps the node running. */
  public boolean isSupervised(String node) throws IOException {
    return new LocalRing(folder()).supervisor().isPresent() && !new NodeProcess(node(node)).held();
  }

  /** Ends a supervised node, so that the supervisor starts it again. */
  public void restart(String name) throws IOException {
    NodeProcess process = new NodeProcess(node(name));
    NodeStop.stop(process, Duration.ofSeconds(8));
    process.release();
  }

  /** Returns true if the directory is that of a holder in a ring of laptops. */
  public static boolean isLaptop(RingFolder folder) {
    return folder.hasRequester()
        && RequesterFiles.name(folder)
            .filter(name ->
                folder.nodeNames().stream()
                    .map(Laptop::new)
                    .anyMatch(one -> one.hasValidName() && one.requester().equals(name)))
            .isPresent();
  }
}
