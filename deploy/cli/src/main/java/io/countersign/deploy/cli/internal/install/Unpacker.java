package io.countersign.deploy.cli.internal.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.io.input.ProxyInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks a tar, tar.gz or zip archive, recognized by its content, and copies anything else as one
 * file. Refuses names that leave the directory, links, devices, repeated files, setuid and setgid
 * files, and archives past the limits, with a {@code CommandFailure} that names the cause.
 */
public final class Unpacker {
  private static final int BUFFER = 64 * 1024;
  private static final int BLOCK = 512;
  private static final String LINK = "is a link";
  private static final String SPECIAL = "is a device or another special file";

  /** The most that a package may unpack to. */
  public record Limits(long bytes, int entries) {
    /** Allows 100,000 entries, and 100 times the package's size or 256 MiB, whichever is more. */
    public static Limits forPackage(long size) {
      return new Limits(Math.max(256L << 20, Math.min(size, Long.MAX_VALUE / 100) * 100), 100_000);
    }
  }

  private Unpacker() {}

  /**
   * Unpacks into a new directory and syncs it. After a failure the caller deletes the directory.
   *
   * @param fileName the name for a package that is not an archive
   * @return the number of files
   */
  public static int unpack(Path file, Path into, String fileName, Limits limits)
      throws IOException {
    FileTree tree = new FileTree(into, limits);
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER)) {
      String start = new String(peek(raw), ISO_8859_1);
      try (InputStream in =
          start.startsWith("\037\213\010")
              ? new BufferedInputStream(new GZIPInputStream(raw, BUFFER), BUFFER)
              : raw) {
        byte[] header = peek(in);
        if (TarArchiveInputStream.matches(header, header.length)) {
          tar(in, tree);
        } else if (start.startsWith("PK\003\004") || start.startsWith("PK\005\006")) {
          zip(file, tree);
        } else {
          boolean program = start.startsWith("#!") || start.startsWith("\177ELF");
          try (InputStream whole = Files.newInputStream(file)) {
            tree.file(fileName, program ? 0755 : 0644, Files.size(file), whole);
          }
        }
      }
    } catch (ZipException | EOFException e) {
      throw damaged(e);
    }
    return tree.finish();
  }

  private static byte[] peek(InputStream in) throws IOException {
    in.mark(BLOCK);
    byte[] start = in.readNBytes(BLOCK);
    in.reset();
    return start;
  }

  private static RuntimeException damaged(Exception cause) {
    return FileTree.refused("the archive is damaged or cut short (" + cause.getMessage() + ")");
  }

  private static void tar(InputStream in, FileTree tree) throws IOException {
    TarHeaders headers = new TarHeaders(in);
    TarArchiveInputStream tar = new TarArchiveInputStream(headers, UTF_8.name());
    for (TarArchiveEntry entry = headers.next(tar); entry != null; entry = headers.next(tar)) {
      String name = entry.getName();
      byte type = entry.getLinkFlag();
      boolean regular = type == TarConstants.LF_NORMAL || type == TarConstants.LF_OLDNORM;
      if (entry.isLink() || entry.isSymbolicLink()) {
        throw FileTree.refused(name, LINK);
      } else if (entry.isSparse()) {
        throw FileTree.refused(name, "is a sparse file");
      } else if (!regular && type != TarConstants.LF_DIR) {
        throw FileTree.refused(name, SPECIAL);
      } else if (entry.isDirectory()) {
        tree.directory(name);
      } else {
        tree.file(name, entry.getMode(), entry.getSize(), new EntryContent(tar));
      }
    }
  }

  private static void zip(Path file, FileTree tree) throws IOException {
    tree.requireRoomFor(zip64Entries(file));
    try (ZipFile zip = openZip(file)) {
      for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
        String name = entry.getName();
        int mode = entry.getUnixMode();
        int type = mode & UnixStat.FILE_TYPE_FLAG;
        if (type == UnixStat.LINK_FLAG) {
          throw FileTree.refused(name, LINK);
        } else if (type != 0 && type != UnixStat.FILE_FLAG && type != UnixStat.DIR_FLAG) {
          throw FileTree.refused(name, SPECIAL);
        } else if (entry.isDirectory()) {
          tree.directory(name);
        } else if (entry.getMethod() != ZipArchiveEntry.STORED
                && entry.getMethod() != ZipArchiveEntry.DEFLATED
            || !zip.canReadEntryData(entry)) {
          throw FileTree.refused(
              name, "is encrypted, or compressed by another method than deflate");
        } else {
          try (CheckedInputStream in =
              new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            tree.file(name, mode == 0 ? 0644 : mode, entry.getSize(), new EntryContent(in));
            if (in.getChecksum().getValue() != entry.getCrc()) {
              throw FileTree.refused(name, "is damaged");
            }
          }
        }
      }
    }
  }

  /**
   * Returns the count in a Zip64 end record, or 0. Only such an archive can have more than 65,535
   * entries, all of which the library would read into memory.
   */
  private static long zip64Entries(Path file) throws IOException {
    byte[] tail;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - 2 * BUFFER));
      tail = in.readAllBytes();
    }
    String text = new String(tail, ISO_8859_1);
    // The Zip64 end record has 56 bytes, and its locator 20; the ordinary end record follows.
    int record = text.lastIndexOf("PK\005\006") - 20 - 56;
    return text.startsWith("PK\006\006", record)
        ? ByteBuffer.wrap(tail).order(ByteOrder.LITTLE_ENDIAN).getLong(record + 32)
        : 0;
  }

  private static ZipFile openZip(Path file) {
    try {
      return ZipFile.builder().setPath(file).get();
    } catch (IOException | IllegalArgumentException e) {
      throw damaged(e);
    }
  }

  /** Tells a failure to read an entry from a failure to write it. */
  private static final class EntryContent extends ProxyInputStream {
    EntryContent(InputStream in) {
      super(in);
    }

    @Override
    protected void handleIOException(IOException failure) {
      throw damaged(failure);
    }
  }

  /**
   * Watches the bytes between two tar entries. The library reads extended headers of any size into
   * memory, and silently removes the leading slash of a long name.
   */
  private static final class TarHeaders extends InputStream {
    private static final int MAX_BYTES = 64 * 1024;

    private final InputStream in;
    private @Nullable ByteArrayOutputStream seen;

    TarHeaders(InputStream in) {
      this.in = in;
    }

    @Nullable TarArchiveEntry next(TarArchiveInputStream tar) {
      ByteArrayOutputStream headers = new ByteArrayOutputStream();
      seen = headers;
      TarArchiveEntry entry;
      try {
        entry = tar.getNextEntry();
      } catch (IOException | IllegalArgumentException e) {
        throw damaged(e);
      }
      seen = null;
      if (entry == null) {
        if (!headers.toString(ISO_8859_1).endsWith("\0".repeat(BLOCK))) {
          throw damaged(new EOFException("no end marker"));
        }
      } else if (!entry.isCheckSumOK()) {
        throw FileTree.refused(entry.getName(), "is damaged");
      } else if (Pattern.compile("(\0| path=)/+" + Pattern.quote(entry.getName()) + "[\0\n]")
              .matcher(headers.toString(UTF_8))
              .find()
          && !entry.isSymbolicLink()
          && !entry.isLink()) {
        throw FileTree.refused("/" + entry.getName(), "has an absolute name");
      }
      return entry;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int read = in.read(into, offset, length);
      if (seen != null && read > 0) {
        seen.write(into, offset, read);
        if (seen.size() > MAX_BYTES) {
          throw FileTree.refused("an entry's headers exceed the limit of " + MAX_BYTES + " bytes");
        }
      }
      return read;
    }
  }
}
