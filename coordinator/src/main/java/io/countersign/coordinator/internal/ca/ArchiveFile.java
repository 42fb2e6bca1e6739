package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.inventory.X509Facts;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An immutable file of expired certificates, named by the start of its SHA-256. It holds the
 * version and the number of items, and then each item's name, index row, length and stored entry.
 */
record ArchiveFile(String id, List<Item> items) {
  static final int ID_DIGITS = 32;
  static final Pattern ID = Pattern.compile("[0-9a-f]{" + ID_DIGITS + "}");

  private static final int VERSION = 1;

  /**
   * @param stored as {@link CaEntry#encode} returns it
   */
  record Item(String name, IndexRow row, Octets stored) {
    /**
     * Returns empty for a damaged entry. Every release must derive the same row, because each
     * coordinator writes a listed file itself.
     */
    static Optional<Item> of(CertificateType type, String name, byte[] stored) {
      return IndexRow.of(stored, type == CertificateType.X509 ? X509Facts::asArchived : type::facts)
          .map(row -> new Item(name, row, Octets.of(stored)));
    }

    CaEntry entry() throws IOException {
      return CaEntry.decode("archived CA entry " + name, stored.toByteArray());
    }
  }

  Optional<Item> item(String name) {
    return items.stream().filter(item -> item.name().equals(name)).findFirst();
  }

  static void write(Path directory, List<Item> items) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeByte(VERSION);
    out.writeInt(items.size());
    for (Item item : items) {
      out.writeUTF(item.name());
      item.row().write(out);
      out.writeInt(item.stored().length());
      out.write(item.stored().toByteArray());
    }
    byte[] content = bytes.toByteArray();
    Files.createDirectories(directory, FileAccess.privateDirectory(directory));
    DurableFiles.syncParent(directory.resolveSibling(""));
    DurableFiles.syncParent(directory);
    DurableFiles.replace(directory.resolve(idOf(content)), content);
  }

  /**
   * @throws IOException also if it is damaged or of a later version
   */
  static ArchiveFile read(Path directory, String id) throws IOException {
    Path file = directory.resolve(id);
    byte[] content = Files.readAllBytes(file);
    if (!idOf(content).equals(id)) {
      throw new IOException(file + " is damaged");
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException(file + ": " + Versions.unreadable(version, VERSION));
    }
    try {
      return new ArchiveFile(id, items(in));
    } catch (EOFException | UTFDataFormatException e) {
      throw new IOException(file + " is damaged", e);
    }
  }

  private static List<Item> items(DataInputStream in) throws IOException {
    List<Item> items = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      String name = in.readUTF();
      IndexRow row = IndexRow.read(in);
      int length = in.readInt();
      if (length < 0 || length > in.available()) {
        throw new EOFException();
      }
      items.add(new Item(name, row, Octets.of(in.readNBytes(length))));
    }
    return items;
  }

  private static String idOf(byte[] content) {
    return Octets.of(content).sha256().hex().substring(0, ID_DIGITS);
  }
}
