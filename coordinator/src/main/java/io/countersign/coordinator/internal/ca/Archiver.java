package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves expired certificates from the storage to the archive. One run writes them to a file. The
 * next lists the file and reads it back. What it holds is removed once every coordinator has it. So
 * a run can end anywhere, and a backup that is made meanwhile has each certificate in at least one
 * place.
 *
 * @param serving false on a standby, which only writes the files that are listed
 */
record Archiver(
    CaStorage storage,
    Inventory inventory,
    CertificateArchive archive,
    ArchiveCopies copies,
    boolean serving) {
  private static final int FILE_ITEMS = 1024;
  private static final int FILE_BYTES = 2 * 1024 * 1024;

  /** Certificates become due in weekly steps, so that a slow CA does not get a file for each. */
  private static final long STEP = Duration.ofDays(7).toSeconds();

  /**
   * @param crl the key's newest. The X.509 certificates that it lists stay, because devices must
   *     see them before their entries can be dropped
   * @return the number of certificates that were removed from the storage
   */
  int run(Ring.KeySet key, Instant expiredBefore, Optional<TbsCrl> crl) throws IOException {
    Instant due = Instant.ofEpochSecond(Math.floorDiv(expiredBefore.getEpochSecond(), STEP) * STEP);
    if (!serving) {
      inventory.imported();
    }
    int removed = 0;
    for (CertificateType type : CertificateType.values()) {
      String folder = Inventory.folderOf(key, type);
      if (serving) {
        archive.listNewFiles(folder);
      }
      Set<String> held = archive.writeListedFiles(folder, type);
      if (!held.isEmpty()) {
        copies.confirm(held);
      }
      Set<String> names = inventory.expiredAt(folder, type, due);
      if (type == CertificateType.X509 && !names.isEmpty() && crl.isPresent()) {
        crl.get()
            .forEachEntry(
                entry -> names.remove(Inventory.nameOf(entry.getUserCertificate().getValue())));
      }
      removed += move(folder, type, names, due);
    }
    return removed;
  }

  private int move(String folder, CertificateType type, Set<String> names, Instant due)
      throws IOException {
    Set<String> gone = new HashSet<>();
    List<ArchiveFile.Item> batch = new ArrayList<>();
    Map<String, Boolean> everywhere = new HashMap<>();
    int bytes = 0;
    int removed = 0;
    for (String name : names) {
      inventory.requireRunning();
      Optional<byte[]> read = storage.read(folder, name);
      if (read.isEmpty()) {
        gone.add(name);
        continue;
      }
      if (!serving) {
        continue;
      }
      Octets stored = Octets.of(read.get());
      Optional<String> file = archive.pathWith(folder, name, stored);
      if (file.isPresent()) {
        Boolean copied = everywhere.get(file.get());
        if (copied == null) {
          copied = copies.othersHave(file.get());
          everywhere.put(file.get(), copied);
        }
        if (copied) {
          storage.delete(folder, name);
          gone.add(name);
          removed++;
        }
        continue;
      }
      Optional<ArchiveFile.Item> item = ArchiveFile.Item.of(type, name, read.get());
      if (item.isPresent() && item.get().row().notAfter() < due.getEpochSecond()) {
        batch.add(item.get());
        bytes += stored.length();
      }
      if (batch.size() == FILE_ITEMS || bytes >= FILE_BYTES) {
        archive.write(folder, batch);
        batch.clear();
        bytes = 0;
      }
    }
    if (!batch.isEmpty()) {
      archive.write(folder, batch);
    }
    if (!gone.isEmpty()) {
      inventory.forget(folder, type, gone);
    }
    return removed;
  }
}
