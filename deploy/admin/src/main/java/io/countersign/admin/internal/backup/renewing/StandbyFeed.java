package io.countersign.admin.internal.backup.renewing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Sealer;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.client.internal.Ticker;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs on a device's machine, and keeps writing new backups of the device for its hot standby, a
 * machine that takes over if the device fails.
 */
public final class StandbyFeed {
  private static final Duration POLL = Duration.ofSeconds(1);

  /** The interval at which the log is passed on, while no record, share or pause changes. */
  private static final Duration RENEWAL = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofSeconds(10);

  /** The device on this machine. */
  interface Device {
    /** Returns the ring by the device's own records. */
    Ring ring() throws IOException, InterruptedException;

    void seal(Ring.Party party, String copy) throws IOException;

    /** Returns a text that changes whenever the device is paused or resumed. */
    String pauses();
  }

  private StandbyFeed() {}

  /** Runs until the record drops the standby or revokes the device. */
  public static void run(RingFolder folder, String device, Path output, Listener listener)
      throws IOException, InterruptedException {
    if (!folder.nodeNames().contains(device)
        || !folder.node(device).role().equals(Optional.of(Role.DEVICE))) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has no device '%s': run this on the device's machine"
              .formatted(folder.path(), Name.printable(device)));
    }
    NodeConfig node = NodeConfigReader.read(folder.node(device).config());
    RecordFolder records = RecordFolder.beside(NodeKeys.Sources.of(node).recordFile());
    Path shares = ((NodeConfig.DevicePart) node.part()).shares();
    List<Path> watched = List.of(records.path(), shares);
    Sealer sealer = new Sealer(folder, output, Listener.SILENT);
    PauseWatch watch = new PauseWatch(node.log(), shares);
    Device local =
        new Device() {
          @Override
          public String pauses() {
            return watch.state();
          }

          @Override
          public Ring ring() throws IOException {
            // No key is opened here, so that a feed that starts before its token waits for it.
            return VerifiedRecords.OWN.read(node.recordFile(), node.recordPin());
          }

          @Override
          public void seal(Ring.Party party, String copy) throws IOException {
            sealer.seal(party, copy);
          }
        };
    long last = follow(folder, device, local, watched, Ticker.SYSTEM, listener);
    listener.progress(
        "record %d ends this hot standby: destroy its file in %s"
            .formatted(last, output.toAbsolutePath()));
  }

  /**
   * Returns the number of the record that ended the standby.
   *
   * @param watched the directories of the device's records and shares
   */
  static long follow(
      RingFolder folder,
      String device,
      Device local,
      List<Path> watched,
      Ticker ticker,
      Listener listener)
      throws IOException, InterruptedException {
    Ring ring = local.ring();
    Custody.Copy copy =
        HotStandbys.of(ring, device)
            .orElseThrow(() ->
                new AdminException(
                    Reason.REFUSED,
                    "%s has no hot standby: run 'countersign backup %s --standby FILE --hot' where a requester is"
                        .formatted(device, device)));
    StandbyReport report = StandbyReport.feed(folder, copy.id());
    try (ProcessLock held = report.begin()) {
      Objects.requireNonNull(held);
      while (ring.policy().custody().copies().contains(copy) && !ring.revokes(device)) {
        List<Long> seen = modified(watched);
        String pauses = local.pauses();
        String problem = seal(local, PartyDirectories.requireEligible(ring, device), copy);
        report.write(problem, listener);
        ticker
            .after(problem.isEmpty() ? RENEWAL : RETRY)
            .await(POLL, () -> !modified(watched).equals(seen) || !local.pauses().equals(pauses));
        ring = local.ring();
      }
    }
    return ring.sequence();
  }

  /** Returns the problem, or the empty string. A failure leaves the last file in place. */
  private static String seal(Device local, Ring.Party device, Custody.Copy copy) {
    try {
      local.seal(device, copy.id());
      return "";
    } catch (AdminException | ConfigException | EvidenceException | IOException e) {
      return device.name() + " cannot be copied: " + Causes.of(e);
    }
  }

  /** Records and shares are created or renamed into place, which changes their directory's time. */
  static List<Long> modified(List<Path> directories) {
    return directories.stream().map(one -> one.toFile().lastModified()).toList();
  }
}
