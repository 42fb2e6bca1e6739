package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * Takes the store out of a crypto service's backup, and none of the service's keys. The store is
 * sealed under the domain's root key, so it stays useful after the service is replaced or revoked.
 */
final class StoreRescue {
  private static final String STORE = "service/store/";

  private StoreRescue() {}

  static boolean isService(Ring ring, String party) {
    return ring.party(party).filter(one -> one.role() == Role.SERVICE).isPresent();
  }

  /** Returns what to add to the refusal of a party's backup. */
  static String advice(Ring ring, String party) {
    return isService(ring, party)
        ? ". 'countersign backup restore --store-only DIR' still gives the service's store"
        : "";
  }

  /** Refuses what cannot succeed, before custodians are asked. */
  static void require(Ring ring, List<BackupFile> files, Path target) {
    if (files.size() != 1 || !isService(ring, files.get(0).header().party())) {
      throw new AdminException(Reason.LOCAL, "--store-only needs one backup, of a crypto service");
    }
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new AdminException(Reason.LOCAL, target + " exists: name a new directory");
    }
  }

  /** Writes the whole store as a new directory, or nothing, and wipes the key. */
  static void extract(BackupFile file, byte[] key, Path target) throws IOException {
    Path staged = target.resolveSibling("." + target.getFileName() + ".part");
    PrivateFiles.deleteTree(staged);
    Archive.Visitor store = Archive.into(staged);
    Archive.Visitor filter =
        (name, content) -> {
          if (name.startsWith(STORE) && !name.equals(STORE)) {
            store.entry(name.substring(STORE.length()), content);
          } else {
            content.transferTo(OutputStream.nullOutputStream());
          }
        };
    try {
      file.open(key, content -> Archive.read(content, filter));
      if (Files.notExists(staged)) {
        throw new AdminException(
            Reason.REFUSED,
            file.path() + " has no store: if the service used PostgreSQL, restore that database");
      }
      PrivateFiles.sync(staged);
      PrivateFiles.move(staged, target);
    } finally {
      PrivateFiles.deleteTree(staged);
    }
  }
}
