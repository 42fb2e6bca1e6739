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
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;

/**
 * A device of an existing ring that receives shares of added keys. Its node may keep running: it
 * loads the new shares once a configuration record lists the keys, and cannot use them before.
 *
 * <p>Secrets: the identity and agreement keys, until {@link #close}. Shares are handled only in
 * sealed form.
 */
final class ExistingDevice implements SeatParty {
  private final NodeKeys keys;
  private final Ring.Party self;
  private final Path made;
  private final Path place;
  private final Path shares;
  private final boolean holds;

  private ExistingDevice(
      NodeKeys keys, Ring.Party self, Path made, Path place, Path shares, boolean holds) {
    this.keys = keys;
    this.self = self;
    this.made = made;
    this.place = place;
    this.shares = shares;
    this.holds = holds;
  }

  /**
   * @param made directory in which the ceremony stages the shares
   * @param place marker directory that exists once the shares are installed
   * @param begins true if the device has sent nothing yet; the configuration may change later in
   *     the ceremony
   * @throws CeremonyException {@code ceremony:record} if, at the start, the plan's excerpt is not
   *     true of the device's records
   */
  static ExistingDevice open(
      Plan plan, NodeConfig config, Path made, Path place, boolean begins, Clock clock)
      throws IOException {
    NodeKeys keys = NodeKeys.open(config, clock);
    Ring ring = keys.ring();
    if (begins && !plan.before().isOf(ring)) {
      keys.close();
      throw new CeremonyException(
          "ceremony:record",
          config.node(),
          ring.sequence() < plan.before().sequence()
              ? "it is at record %d, and the plan is for record %d: start its node, so that it catches up"
                  .formatted(ring.sequence(), plan.before().sequence())
              : "its record %d does not match what the plan quotes of record %d: have the administrator repeat 'countersign key add', which makes a new plan"
                  .formatted(ring.sequence(), plan.before().sequence()));
    }
    if (Files.notExists(place)) {
      PrivateFiles.folder(made);
    }
    return new ExistingDevice(
        keys,
        ring.party(config.node()).orElseThrow(),
        made,
        place,
        device(config).shares(),
        plan.keys().stream().anyMatch(key -> key.devices().contains(config.node())));
  }

  /** Reads the configuration of a device's node on this machine. */
  static NodeConfig config(CeremonyFolder folder, String name) throws IOException {
    Path file = folder.ring().node(name).config();
    if (Files.notExists(file)) {
      throw new IOException(
          "the node of "
              + name
              + " is not on this machine, there is no "
              + file
              + ": run countersign ring join on its own machine, with --home naming its directory");
    }
    return NodeConfigReader.read(file);
  }

  static NodeConfig.DevicePart device(NodeConfig config) {
    if (config.part() instanceof NodeConfig.DevicePart device) {
      return device;
    }
    throw new CeremonyException("ceremony:record", config.node(), "its node is not a device");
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
   * Installs each share file atomically; a repeated call completes what a crash interrupted. A lead
   * device may have no share.
   *
   * @throws FileAlreadyExistsException if a different share has the same file name; shares are
   *     never replaced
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
            "a share of another key has this name and is not replaced: abort this ceremony, and let"
                + " another device deal");
      }
      return;
    }
    Path fresh = target.resolveSibling("." + target.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    DurableFiles.create(fresh, sealed);
    DurableFiles.move(fresh, target);
  }

  /** Discards the staged shares, leaving the device as it was before the ceremony. */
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
    return "ExistingDevice[" + self.name() + ", redacted]";
  }
}
