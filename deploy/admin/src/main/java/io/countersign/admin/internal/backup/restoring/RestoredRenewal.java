package io.countersign.admin.internal.backup.restoring;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.renewing.BackupStore;
import io.countersign.admin.internal.backup.renewing.Renewal;
import io.countersign.admin.internal.hosts.UnitCalls;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Restarts the automatic backups ({@link Renewal}) of restored nodes, or warns that they would end.
 * The command that reaches their store comes from the operator or this host's settings. It never
 * comes from the backup, where a thief could have put it.
 *
 * @param nodes the restored nodes that have a renewing backup
 * @param via the store's command, if the operator gave {@code --via}
 */
public record RestoredRenewal(RingFolder folder, List<String> nodes, Optional<String> via) {
  static RestoredRenewal of(
      RingFolder folder, Ring ring, List<String> parties, Optional<String> via) {
    return new RestoredRenewal(
        folder,
        parties.stream().filter(node -> RenewingBackups.of(ring, node).isPresent()).toList(),
        via);
  }

  /** Returns this host's settings for renewal, if it has usable ones. */
  public static Optional<Renewal.Settings> settings(RingFolder folder) throws IOException {
    try {
      return Optional.of(Renewal.configure(folder, Optional.empty(), Optional.empty()));
    } catch (AdminException missingOrDamaged) {
      return Optional.empty();
    }
  }

  /** Returns the store's command: the operator's, or else that of this host's settings. */
  private Optional<String> command() throws IOException {
    return via.isPresent() ? via : settings(folder).map(Renewal.Settings::via);
  }

  /** Returns a warning if renewal would end with this restore. */
  Optional<String> loss() throws IOException {
    return nodes.isEmpty() || command().isPresent()
        ? Optional.empty()
        : Optional.of(
            "WARNING: the backups of %s renewed themselves, but this host has no store: after the restore is confirmed, run countersign backup seal --follow --via 'ssh USER@HOST'"
                .formatted(String.join(", ", nodes)));
  }

  /**
   * Returns true, and prints a warning, if the store is full or fails. The key shares must then not
   * be refreshed, because that makes the stored backups stale.
   */
  boolean storeFails(Listener listener) throws IOException, InterruptedException {
    Optional<String> command = command();
    String problem = "the store is full";
    try {
      if (nodes.isEmpty()
          || command.isEmpty()
          || new BackupStore(command.get().strip()).list().percentUsed() < 100) {
        return false;
      }
    } catch (AdminException e) {
      problem = Causes.of(e);
    }
    listener.progress(
        "WARNING: new backups cannot be stored, so the shares must not be refreshed yet. Run 'countersign key refresh' once this is fixed: "
            + problem);
    return true;
  }

  /**
   * Starts renewal to the named store. A failure is only a warning, so that the nodes still start.
   */
  void resume(Listener listener) {
    if (via.isEmpty() || nodes.isEmpty()) {
      return;
    }
    String ring = String.valueOf(folder.path().getFileName());
    try {
      Renewal.Settings _ =
          Renewal.configure(folder, via, settings(folder).map(former -> Path.of(former.output())));
      StandbyReport.renewal(folder).expect();
      listener.progress(
          UnitCalls.ask(UnitCalls.Verb.RENEW_BACKUPS, ring)
              ? "running, and enabled at boot: countersign-backup@" + ring
              : "to renew the backups in that store, keep 'countersign backup seal --follow' running");
    } catch (AdminException | IOException e) {
      listener.progress(
          "WARNING: the backups do not renew yet (%s): run 'countersign backup seal --follow' with the same --via"
              .formatted(Causes.of(e)));
    }
  }
}
