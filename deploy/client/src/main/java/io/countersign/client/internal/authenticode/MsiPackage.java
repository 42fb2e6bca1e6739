package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads the Authenticode digest and signatures of a Windows Installer package, patch or transform.
 */
final class MsiPackage implements Binary {
  private static final Pattern CLASS_IDS = Pattern.compile("8[246]100c0000000000c000000000000046");
  private static final String SIGNATURE = key("\005DigitalSignature");
  private static final String EXTENDED_SIGNATURE = key("\005MsiDigitalSignatureEx");

  private final FileBytes file;
  private final CompoundFile container;

  MsiPackage(FileBytes file) throws IOException {
    this.file = file;
    this.container = new CompoundFile(file);
    if (!CLASS_IDS.matcher(container.root().classId().hex()).matches()) {
      throw file.foreign();
    }
    if (container.root().children().containsKey(EXTENDED_SIGNATURE)) {
      throw file.unsupported(
          "has an extended signature (MsiDigitalSignatureEx)",
          "verify or remove that with osslsigncode");
    }
    HiddenZip.refuse(file, container, covered());
  }

  CompoundFile container() {
    return container;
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
