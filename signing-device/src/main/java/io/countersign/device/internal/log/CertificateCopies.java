package io.countersign.device.internal.log;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.x509.CopyMessage.AskCopies;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.internal.x509.CopyMessage.KeepCopies;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Stores a device's copies of issued certificates, from which a lost CA database is rebuilt. Each
 * key has one file, to which coordinators can only append. No decision of the device depends on the
 * copies, and readers verify them. Methods block. Not thread-safe.
 */
public record CertificateCopies(Ring ring, Optional<Path> folder) {
  /** The directory's name, beside that of the shares. */
  public static final String FOLDER = "ca-copies";

  /** The free space below which no copy is stored, so that the audit log can still be written. */
  private static final long RESERVED_BYTES = 256L << 20;

  public CopiesKept keep(KeepCopies keep) {
    try {
      Path file = file(keep.key());
      Path directory = folder.orElseThrow();
      if (Files.notExists(file)) {
        Files.createDirectories(directory, FileAccess.privateDirectory(directory));
        DurableFiles.create(file, new byte[0]);
        DurableFiles.syncParent(directory);
      }
      try (FileChannel out = FileChannel.open(file, StandardOpenOption.APPEND)) {
        if (out.size() + keep.lines().length() > CopiesKept.MAX_BYTES
            || directory.toFile().getUsableSpace() < RESERVED_BYTES) {
          throw new IOException("no room");
        }
        DurableFiles.writeAndSync(out, keep.lines().toByteArray());
        return new CopiesKept(keep.id(), out.size(), 0, Octets.EMPTY);
      }
    } catch (IOException e) {
      return new CopiesKept(keep.id(), -1, 0, Octets.EMPTY);
    }
  }

  public CopiesKept read(AskCopies ask) {
    try (FileChannel in = FileChannel.open(file(ask.key()))) {
      in.position(Math.max(0, ask.from()));
      byte[] bytes = Channels.newInputStream(in).readNBytes(CopiesKept.PAGE_BYTES);
      String page = new String(bytes, StandardCharsets.ISO_8859_1);
      int end = page.contains("\n") ? page.lastIndexOf('\n') + 1 : bytes.length;
      String lines =
          page.substring(0, end)
              .lines()
              .map(line -> ask.namesOnly() ? line.substring(line.indexOf(' ') + 1) : line)
              .collect(Collectors.joining("\n"));
      return new CopiesKept(
          ask.id(),
          in.size(),
          ask.from() + end,
          Octets.of(lines.getBytes(StandardCharsets.ISO_8859_1)));
    } catch (IOException e) {
      return new CopiesKept(ask.id(), e instanceof NoSuchFileException ? 0 : -1, 0, Octets.EMPTY);
    }
  }

  private Path file(String key) throws IOException {
    return folder
        .flatMap(path -> ring.key(key).map(known -> path.resolve(known.serial())))
        .orElseThrow(() -> new NoSuchFileException(FOLDER));
  }
}
