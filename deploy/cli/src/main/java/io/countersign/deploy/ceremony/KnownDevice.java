package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.SeatParty;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateEncodingException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;

/**
 * A device of a ring that exists, which gets shares of further keys (M26). Its node may run
 * meanwhile: it finds the shares in its folder once the ring's record has the keys, and until then
 * they are worth nothing.
 *
 * <p>Secrets: its identity and agreement key, until {@link #close}; shares only as they are sealed.
 */
final class KnownDevice implements SeatParty {
  private final NodeKeys keys;
  private final Ring.Party self;
  private final Path made;
  private final Path place;
  private final Path shares;
  private final boolean holds;

  private KnownDevice(
      NodeKeys keys, Ring.Party self, Path made, Path place, Path shares, boolean holds) {
    this.keys = keys;
    this.self = self;
    this.made = made;
    this.place = place;
    this.shares = shares;
    this.holds = holds;
  }

  /**
   * @param made folder in which the ceremony leaves its shares
   * @param place folder that says that they are where the device signs with them
   * @param begins whether it has said nothing yet; a ring may change while it gets keys
   * @throws CeremonyException {@code ceremony:record} if a device that begins obeys another record
   *     of the ring than the plan names, or the plan's excerpt of it is not what it says
   */
  static KnownDevice open(
      Plan plan, NodeConfig config, Path made, Path place, boolean begins, Clock clock)
      throws IOException {
    NodeKeys keys = NodeKeys.open(config, clock);
    Ring ring = keys.ring();
    if (begins && !plan.before().isOf(ring)) {
      keys.close();
      throw new CeremonyException(
          "ceremony:record",
          config.node(),
          "it obeys record %d of the ring with hash %s, and the plan is for record %d with hash %s, or tells it wrongly:"
                  .formatted(
                      ring.sequence(),
                      ring.hash().hex(),
                      plan.before().sequence(),
                      plan.before().hash())
              + " let it catch up, or make another plan");
    }
    if (Files.notExists(place)) {
      PrivateFiles.folder(made);
    }
    return new KnownDevice(
        keys,
        ring.party(config.node()).orElseThrow(),
        made,
        place,
        device(config).shares(),
        plan.keys().stream().anyMatch(key -> key.devices().contains(config.node())));
  }

  /** The configuration of a device's node on this machine. */
  static NodeConfig config(CeremonyFolder folder, String name) throws IOException {
    Path file = folder.ring().node(name).config();
    if (Files.notExists(file)) {
      throw new IOException(
          "the node of "
              + name
              + " is not here, there is no "
              + file
              + ": take its seat on its own machine, with --home naming its folder");
    }
    return NodeConfigReader.read(file);
  }

  static NodeConfig.DevicePart device(NodeConfig config) {
    if (config.part() instanceof NodeConfig.DevicePart device) {
      return device;
    }
    throw new CeremonyException("ceremony:record", config.node(), "its node is no device");
  }

  @Override
  public IdentitySigner identity() {
    return keys.identity();
  }

  @Override
  public byte[] agreement() {
    return keys.agreement().spki();
  }

  @Override
  public byte[] tls() {
    try {
      return self.tls().getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }

  @Override
  public List<String> made() {
    return List.of();
  }

  @Override
  public List<CeremonyMessage.Card> cards() {
    return List.of();
  }

  /**
   * Each file appears whole; what a crash left out comes the next time. A lead may have no share.
   *
   * @throws FileAlreadyExistsException if another share has the name of one: none is ever replaced
   */
  @Override
  public void install(Outcome outcome, Clock clock) throws IOException {
    if (Files.exists(place)) {
      return;
    }
    if (holds) {
      PrivateFiles.folder(shares);
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(made.resolve(CeremonyFolder.SHARES))) {
        for (Path file : files) {
          install(file, shares.resolve(file.getFileName()));
        }
      }
      PrivateFiles.sync(shares);
    }
    PrivateFiles.folder(place);
    PrivateFiles.sync(place.resolveSibling(""));
    Destruction.ofTree(made);
  }

  static void install(Path file, Path target) throws IOException {
    byte[] sealed = Files.readAllBytes(file);
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      if (!Arrays.equals(sealed, Files.readAllBytes(target))) {
        throw new FileAlreadyExistsException(
            target.toString(),
            null,
            "a share of another key has this name, and stays: end this ceremony, and let another"
                + " device deal");
      }
      return;
    }
    Path fresh = target.resolveSibling("." + target.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    PrivateFiles.create(fresh, sealed);
    Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
  }

  /** The device stays as it was before the ceremony. */
  @Override
  public void destroy() throws IOException {
    keys.close();
    Destruction.ofTree(made);
    Destruction.ofTree(place);
  }

  @Override
  public void close() {
    keys.close();
  }

  @Override
  public String toString() {
    return "KnownDevice[" + self.name() + ", redacted]";
  }
}
