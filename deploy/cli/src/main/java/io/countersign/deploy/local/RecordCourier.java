package io.countersign.deploy.local;

import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;

/**
 * Brings the ring's next records to the nodes of this machine that listen to nobody (I3): heartbeat
 * sources and satellites find them in their folders as soon as the coordinator has kept them,
 * whoever asked for them and whether or not he is still there. The records are signed, so how they
 * come does not matter. Thread: one.
 */
final class RecordCourier {
  private final RingFolder ring;
  private List<RecordFolder> from = List.of();
  private List<RecordFolder> deaf = List.of();
  private long brought;

  RecordCourier(RingFolder ring) {
    this.ring = ring;
  }

  /**
   * Looks whether there is a record that was not brought.
   *
   * @throws IOException naming the file
   */
  void look() throws IOException {
    if (from.isEmpty()) {
      begin();
    }
    for (RecordFolder coordinator : from) {
      if (Files.exists(coordinator.file(brought + 1))) {
        for (RecordFolder folder : deaf) {
          coordinator.copyTo(folder);
        }
        while (Files.exists(coordinator.file(brought + 1))) {
          brought++;
        }
      }
    }
  }

  private void begin() {
    deaf = records(Set.of(Role.HEARTBEAT, Role.SATELLITE));
    from = records(Set.of(Role.COORDINATOR)); // Whichever has it first.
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
