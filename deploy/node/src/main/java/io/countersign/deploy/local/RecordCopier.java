package io.countersign.deploy.local;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;

/**
 * Copies new configuration records from local coordinators to local heartbeat sources and
 * satellites, which cannot receive them over the network. It runs in the supervisor, so it does not
 * depend on the command that requested the change. Records are signed, so the copying need not be
 * trusted (I3). Not thread-safe.
 */
final class RecordCopier {
  private final RingFolder ring;
  private List<RecordFolder> from = List.of();
  private List<RecordFolder> targets = List.of();
  private long copied;

  RecordCopier(RingFolder ring) {
    this.ring = ring;
  }

  /**
   * Copies any records that have not been copied yet.
   *
   * @throws IOException naming the file
   */
  void poll() throws IOException {
    if (from.isEmpty()) {
      begin();
    }
    for (RecordFolder coordinator : from) {
      if (Files.exists(coordinator.file(copied + 1))) {
        for (RecordFolder folder : targets) {
          // Copying would create the directory of a node that was removed.
          if (Files.isDirectory(folder.path().resolveSibling(""))) {
            coordinator.copyTo(folder);
          }
        }
        while (Files.exists(coordinator.file(copied + 1))) {
          copied++;
        }
      }
    }
  }

  /** Makes the next poll look for nodes again, and copy all records that they lack. */
  void reset() {
    from = List.of();
    copied = 0;
  }

  private void begin() {
    targets = records(Set.of(Role.HEARTBEAT, Role.SATELLITE));
    from = records(Set.of(Role.COORDINATOR)); // Copy from whichever coordinator has a record first.
  }

  private List<RecordFolder> records(Set<Role> roles) {
    return ring.nodeNames().stream()
        .filter(name -> ring.node(name).role().filter(roles::contains).isPresent())
        .map(this::records)
        .toList();
  }

  private RecordFolder records(String node) {
    return RecordFolder.beside(NodeConfigReader.read(ring.node(node).config()).recordFile());
  }
}
