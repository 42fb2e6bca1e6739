package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.hosts.UnitCalls;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.backup.CopyState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles the nodes and requesters that already exist on this machine when a restore is about to
 * replace them. It refuses an unsafe replacement, says what would be lost, and stops their
 * processes. It stops them as late as possible, because a running device whose HSM is gone has its
 * key shares only in memory.
 *
 * @param replace true if the user allows an existing directory to be moved aside
 * @param mayStop true if the restore may stop a node that systemd or a supervisor starts again
 */
record ReplacedNodes(RingFolder folder, Ring ring, boolean replace, boolean mayStop) {
  private Ring.Party party(BackupFile file) {
    return PartyDirectories.requireEligible(ring, file.header().party());
  }

  boolean isHere(BackupFile file) {
    return PartyDirectories.isHere(folder, party(file));
  }

  /**
   * Returns the backups' parties that run on this machine. Leaves out a device whose hot standby
   * has taken over, because the ring ignores its process.
   */
  List<String> running(List<BackupFile> files) throws IOException {
    List<String> names = new ArrayList<>();
    for (BackupFile file : files) {
      Ring.Party party = party(file);
      if (PartyDirectories.isRunning(folder, party)
          && !HotStandbys.isSuperseded(
              ring,
              party.name(),
              Ticket.in(PartyDirectories.directory(folder, party)).map(Ticket::id))) {
        names.add(party.name());
      }
    }
    return names;
  }

  /** Throws if the party is here without {@code --replace}, or runs and its backup is stale. */
  void requireReplaceable(BackupFile file) throws IOException {
    Ring.Party party = party(file);
    if (PartyDirectories.isRunning(folder, party) && !replace) {
      throw new AdminException(
          Reason.LOCAL,
          party.name()
              + " is running here: if its files or its token are lost, keep it running, and add --replace");
    }
    if (isHere(file) && !replace) {
      throw new AdminException(
          Reason.LOCAL,
          "%s exists, and is newer than any backup: if it is damaged, add --replace, which moves it aside"
              .formatted(PartyDirectories.directory(folder, party)));
    }
    requireCurrentIfRunning(file, ring);
  }

  /**
   * Throws if the party runs and its backup is stale, since stopping it could lose newer shares.
   */
  private void requireCurrentIfRunning(BackupFile file, Ring latest) throws IOException {
    if (PartyDirectories.isRunning(folder, party(file))) {
      CopyState state = CopyState.of(latest, Copies.entry(latest, file));
      if (!state.current()) {
        throw new AdminException(
            Reason.LOCAL,
            "%s is running here, and may have shares that the backup lacks, because %s: keep it running, and use a newer backup or follow 'countersign status'"
                .formatted(state.party(), state.reason()));
      }
    }
  }

  /** Returns the lines that say what replacing a party gives up. */
  List<String> consequences(BackupFile file) throws IOException {
    String name = file.header().party();
    List<String> lines = new ArrayList<>();
    if (isHere(file)) {
      lines.add(
          "The directory of %s is moved aside. Once the restored one has run, that cannot be undone."
              .formatted(name));
      if (!CopyState.of(ring, Copies.entry(ring, file)).current()) {
        lines.add(
            "WARNING: that directory may have shares that the backup lacks: keep it until every key signs again.");
      }
    }
    if (PartyDirectories.isRunning(folder, party(file)) && !ring.keysOf(name).isEmpty()) {
      lines.add(
          "%s must stop for this, which cannot be undone if its token is gone: its open shares end."
              .formatted(name));
      Custody custody = ring.policy().custody();
      if (ring.keysOf(name).stream().anyMatch(key -> custody.isLocked(key.name()))) {
        lines.add(
            "The backup's locked shares were not opened: 'countersign backup verify FILE --ask' proves them.");
      }
      if (ring.keysOf(name).stream().anyMatch(key -> custody.reshare(key.name()).isPresent())) {
        lines.add(
            "WARNING: a resharing is under way, whose new shares the backup may lack: see 'countersign status' first.");
      }
    }
    return lines;
  }

  /**
   * Stops the nodes. First checks their backups again, because a record may have made them stale
   * while the operator was asked to confirm.
   */
  void stop(List<BackupFile> files) throws IOException {
    if (!running(files).isEmpty()) {
      Ring latest =
          KnownRing.offline(folder).filter(now -> now.sequence() > ring.sequence()).orElse(ring);
      for (BackupFile file : files) {
        requireCurrentIfRunning(file, latest);
      }
    }
    for (BackupFile file : files) {
      Ring.Party party = party(file);
      if (mayStop
          && party.role() != Role.REQUESTER
          && (isHere(file) || PartyDirectories.isRunning(folder, party))) {
        stop(party.name());
      }
      if (PartyDirectories.isRunning(folder, party)) {
        throw new AdminException(
            Reason.LOCAL,
            "%1$s is running here, and its backup opens: now stop it, with 'sudo systemctl stop countersign@%1$s' or in a local ring 'countersign node kill %1$s', and repeat this command"
                .formatted(party.name()));
      }
    }
  }

  private void stop(String name) throws IOException {
    if (!UnitCalls.ask(UnitCalls.Verb.STOP, name)
        && new LocalRing(folder).supervisor().isPresent()) {
      NodeProcess node = new NodeProcess(folder.node(name));
      node.hold(); // Keeps the supervisor from restarting it, until the directory is moved aside.
      var _ = node.kill();
    }
  }
}
