package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.incidents.devicelog.StoredLog;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.FileLogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sorts the paths from which an auditor collects {@link Minutes}: node directories, copies of a
 * device's log, and journals with their archives.
 *
 * @param logs the directories of devices' logs
 * @param journals the files of journals and archives
 * @param nodes the node directories, which have the ring's records
 */
public record NodeCopies(List<Path> logs, List<Path> journals, List<Path> nodes) {
  /**
   * Sorts each path by what it holds. It accepts a node's directory that has neither a device's log
   * nor a journal, so that a shell pattern may name all nodes.
   */
  public static NodeCopies of(List<Path> paths) throws IOException {
    NodeCopies copies = new NodeCopies(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Path path : paths) {
      Optional<Role> role = new RingFolder.NodeFolder(path).role();
      if (role.isPresent()) {
        copies.nodes.add(path);
        if (role.get() == Role.DEVICE) {
          copies.logs.add(path);
        } else if (Files.isDirectory(path.resolve("journal"))) {
          copies.journals.addAll(MinutesWriter.journalsIn(path.resolve("journal")));
        }
      } else if (Files.isRegularFile(path)) {
        copies.journals.add(path);
      } else if (FileLogStore.exists(path)) {
        copies.logs.add(path);
      } else if (Files.isDirectory(path) && !MinutesWriter.journalsIn(path).isEmpty()) {
        copies.journals.addAll(MinutesWriter.journalsIn(path));
      } else {
        throw new AdminException(
            Reason.LOCAL,
            "%s %s: give a node's directory, a copy of a device's log, or a coordinator's journal or archives"
                .formatted(
                    path, Files.exists(path) ? "holds no log or journal" : "does not exist"));
      }
    }
    return copies;
  }

  /** Returns the longest chain of records beside a file or in a node's directory, unverified. */
  List<String> newestRecords(Optional<Path> firstRecord) throws IOException {
    List<String> newest = firstRecord.isEmpty() ? List.of() : RingHistory.stored(firstRecord.get());
    for (Path node : nodes) {
      List<String> own = RingHistory.stored(node.resolve("ring.jws"));
      newest = own.size() > newest.size() ? own : newest;
    }
    return newest;
  }

  /** Opens the logs, and takes the longer of two copies. */
  List<StoredLog> deviceLogs(Ring ring) throws IOException {
    Map<String, StoredLog> byDevice = new TreeMap<>();
    for (Path folder : logs) {
      StoredLog log = StoredLog.of(ring, folder);
      byDevice.merge(
          log.device(), log, (one, other) -> one.head().n() >= other.head().n() ? one : other);
    }
    return List.copyOf(byDevice.values());
  }
}
