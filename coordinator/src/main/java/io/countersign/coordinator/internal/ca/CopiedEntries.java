package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Reads and restores the CA database's certificates and chains under the names that the devices'
 * copies use: see {@link CopyLine}.
 */
record CopiedEntries(CaStorage storage, Inventory inventory, CertificateArchive archive) {
  static final String CHAIN = "chain";

  /** When the chain was stored, in milliseconds. It orders a key's chains. */
  private static final String CHAIN_TIME = "chaintime";

  /**
   * Returns a text that changes when someone else has changed the key's certificates, or damage is
   * found.
   */
  String generation(Ring.KeySet key) throws IOException {
    return inventory.damageFound()
        + " "
        + inventory.generation(Inventory.folderOf(key, CertificateType.X509))
        + " "
        + inventory.generation(Inventory.folderOf(key, CertificateType.SSH));
  }

  /** Returns the certificates that are neither archived nor known to be damaged, in order. */
  List<String> names(Ring.KeySet key) throws IOException {
    List<String> names = new ArrayList<>();
    for (CertificateType type : CertificateType.values()) {
      String folder = Inventory.folderOf(key, type);
      storage.forEachName(
          folder,
          name -> {
            if (!inventory.wasFoundDamaged(folder, name)) {
              names.add(CopyLine.nameOf(type, name));
            }
          });
    }
    Collections.sort(names);
    return names;
  }

  boolean has(Ring.KeySet key, String name) throws IOException {
    String folder = Inventory.folderOf(key, CopyLine.typeOf(name));
    String entry = CopyLine.entryOf(name);
    return (!inventory.wasFoundDamaged(folder, entry)
            && !archive.filesWith(folder, entry).isEmpty())
        || inventory.live(folder, entry).filter(stored -> !CaEntry.isDamaged(stored)).isPresent();
  }

  /** Returns a stored certificate as a line for devices; empty if the entry is gone or damaged. */
  Optional<CopyLine> certificate(Ring.KeySet key, String name) throws IOException {
    Optional<byte[]> stored =
        storage.read(Inventory.folderOf(key, CopyLine.typeOf(name)), CopyLine.entryOf(name));
    try {
      return stored.isEmpty()
          ? Optional.empty()
          : Optional.of(new CopyLine(name, CaEntry.decode(name, stored.get()).der()));
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  /** Stores a certificate under its own serial number, and returns false if it was known. */
  boolean restore(Ring.KeySet key, ReturnedCertificate returned) throws IOException {
    String folder = Inventory.folderOf(key, returned.type());
    String first = Inventory.nameOf(returned.type().facts(returned.encoded()).serial());
    for (String name : List.of(first, first + "x" + returned.content().sha256().hex())) {
      if (!has(key, CopyLine.nameOf(returned.type(), name))) {
        inventory.store(
            key, returned.type(), name, new CaEntry(CaEntry.NO_REQUEST, returned.encoded()));
        return true;
      }
      if (inventory.read(folder, name).map(returned::isIn).orElse(true)) {
        break;
      }
    }
    return false;
  }

  synchronized Optional<CopyLine> chain(Ring.KeySet key) throws IOException {
    long time = chainTime(key);
    return CaEntry.read(storage, key.serial(), CHAIN).map(one -> CopyLine.ofChain(time, one.der()));
  }

  long chainTime(Ring.KeySet key) throws IOException {
    return CaEntry.read(storage, key.serial(), CHAIN_TIME)
        .map(one -> one.der().asBuffer().getLong())
        .orElse(0L);
  }

  synchronized void storeChain(Ring.KeySet key, CaEntry chain, long time) throws IOException {
    Octets encoded = Octets.of(ByteBuffer.allocate(Long.BYTES).putLong(time).array());
    if (chain.request().equals(CaEntry.NO_REQUEST)) {
      FormerChain.keep(storage, key, chain.der(), Instant.ofEpochMilli(time));
    }
    storage.write(key.serial(), CHAIN, chain.encode());
    storage.write(key.serial(), CHAIN_TIME, new CaEntry(CaEntry.NO_REQUEST, encoded).encode());
  }
}
