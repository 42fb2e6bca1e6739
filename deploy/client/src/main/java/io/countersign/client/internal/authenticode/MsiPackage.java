package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A package, patch or transform of Windows Installer. */
final class MsiPackage implements Binary {
  private static final Pattern CLASS_IDS = Pattern.compile("8[246]100c0000000000c000000000000046");
  private static final String SIGNATURE = key("\005DigitalSignature");
  private static final String EXTENDED_SIGNATURE = key("\005MsiDigitalSignatureEx");

  /** The marker of a ZIP's last record, and how far from a file's end Java finds it. */
  private static final int ZIP_END = 0x06054b50;

  private static final int ZIP_REACH = 66 * 1024;

  private final FileBytes file;
  private final CompoundFile container;

  MsiPackage(FileBytes file) throws IOException {
    this.file = file;
    this.container = new CompoundFile(file);
    if (!CLASS_IDS.matcher(container.root().classId().hex()).matches()) {
      throw file.foreign();
    }
    if (container.root().children().containsKey(EXTENDED_SIGNATURE)) {
      throw file.refused(
          "has an extended signature (MsiDigitalSignatureEx), which is not supported",
          "verify or remove that with osslsigncode");
    }
    requireNoHiddenZip();
  }

  /** Padding, free sectors and the signature's own stream all have room for an unsigned JAR. */
  private void requireNoHiddenZip() throws IOException {
    long start = Math.max(0, file.size() - ZIP_REACH);
    ByteBuffer tail = file.read(start, (int) (file.size() - start));
    BitSet signed = new BitSet();
    locate(
        covered(),
        (from, until) ->
            signed.set((int) Math.max(0, from - start), (int) Math.max(0, until - start)));
    for (int at = 0; at + Integer.BYTES <= tail.limit(); at++) {
      if (tail.getInt(at) == ZIP_END && signed.nextClearBit(at) < at + Integer.BYTES) {
        throw file.refused(
            "holds a ZIP or JAR in bytes that no signature covers",
            "get the original file, or build it again");
      }
    }
  }

  private void locate(CompoundFile.Storage storage, CompoundFile.Ranges ranges) throws IOException {
    for (CompoundFile.Node child : storage.children().values()) {
      if (child instanceof CompoundFile.Data data) {
        container.locate(data, ranges);
      } else {
        locate((CompoundFile.Storage) child, ranges);
      }
    }
  }

  private CompoundFile.Storage covered() {
    NavigableMap<String, CompoundFile.Node> children = new TreeMap<>(container.root().children());
    children.remove(SIGNATURE);
    return new CompoundFile.Storage(container.root().classId(), children);
  }

  private static String key(String name) {
    return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_16LE));
  }

  @Override
  public Type type() {
    return Type.MSI;
  }

  @Override
  public void digest(MessageDigest digest) throws IOException {
    digest(covered(), digest);
  }

  private void digest(CompoundFile.Storage storage, MessageDigest digest) throws IOException {
    for (CompoundFile.Node child : storage.children().values()) {
      if (child instanceof CompoundFile.Data data) {
        container.copy(data, digest::update);
      } else {
        digest((CompoundFile.Storage) child, digest);
      }
    }
    digest.update(storage.classId().toByteArray());
  }

  @Override
  public List<byte[]> signatures() throws IOException {
    CompoundFile.Node stored = container.root().children().get(SIGNATURE);
    if (stored == null) {
      return List.of();
    }
    if (!(stored instanceof CompoundFile.Data data) || data.size() > MAX_SIGNATURE_BYTES) {
      throw file.damaged("its signature is no stream of at most 1 MiB");
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) data.size());
    container.copy(data, bytes::put);
    return List.of(bytes.array());
  }
}
