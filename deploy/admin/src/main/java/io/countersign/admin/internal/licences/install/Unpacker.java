package io.countersign.admin.internal.licences.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/**
 * Unpacks a tar, tar.gz, tar.bz2 or zip archive, recognized by its content, or only checks that it
 * could. A package that is no archive is copied as one file. A refusal is a {@code AdminException}
 * that names the cause.
 */
public final class Unpacker {
  private static final int BUFFER = 64 * 1024;
  private static final String KEEP_WHOLE =
      "; to be installed whole, it must be inside a tar archive";

  /** The most that a package may unpack to. */
  public record Limits(long bytes, int entries) {
    /** Allows 100,000 entries, and 100 times the package's size or 256 MiB, whichever is more. */
    public static Limits forPackage(long size) {
      return new Limits(Math.max(256L << 20, Math.min(size, Long.MAX_VALUE / 100) * 100), 100_000);
    }
  }

  /**
   * A summary of a package's contents.
   *
   * @param bytes the size of its files
   * @param links the number of its symbolic and hard links
   * @param notice what to tell the user if the package is not unpacked, and otherwise empty
   */
  public record Contents(long bytes, int links, String notice) {}

  private Unpacker() {}

  /**
   * Unpacks into a new directory and syncs it. After a failure the caller deletes the directory.
   *
   * @param fileName the name for a package that is not an archive
   */
  public static Contents unpack(Path file, Path into, String fileName, Limits limits)
      throws IOException {
    TreeWriter writer = new TreeWriter(into);
    Contents contents = read(file, writer, fileName, limits);
    writer.sync();
    return contents;
  }

  /** Reads and refuses exactly as {@link #unpack} does, but writes nothing. */
  public static Contents check(Path file, String fileName, Limits limits) throws IOException {
    return read(file, new FileTree.Sink() {}, fileName, limits);
  }

  private static Contents read(Path file, FileTree.Sink sink, String fileName, Limits limits)
      throws IOException {
    FileTree tree = new FileTree(sink, limits);
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER)) {
      byte[] start = peek(raw);
      PackageFormat format = PackageFormat.of(start);
      switch (format) {
        case TAR -> new TarReader(raw, tree).read(limits.bytes());
        case ZIP -> ZipReader.read(file, tree);
        case GZIP, BZIP2 -> {
          try (InputStream in = decompressed(format, raw)) {
            PackageFormat inner = PackageFormat.of(peek(in));
            if (inner == PackageFormat.OTHER) {
              return copy(file, fileName, 0644, tree, format + " data with no tar archive in it");
            }
            if (inner != PackageFormat.TAR) {
              throw Refusals.of(
                  "it is compressed twice, with %s and then with %s".formatted(inner, format),
                  "compress it only once" + KEEP_WHOLE);
            }
            new TarReader(in, tree).read(limits.bytes());
          }
        }
        case OTHER -> {
          String text = new String(start, ISO_8859_1);
          boolean program = text.startsWith("#!") || text.startsWith("\177ELF");
          return copy(file, fileName, program ? 0755 : 0644, tree, "no tar or zip archive");
        }
        default ->
            throw Refusals.of(
                "it is compressed with " + format + ", which cannot be unpacked",
                "pack it as tar, tar.gz, tar.bz2 or zip" + KEEP_WHOLE);
      }
    }
    return tree.finish("");
  }

  private static Contents copy(Path file, String fileName, int mode, FileTree tree, String kind)
      throws IOException {
    try (InputStream whole = Files.newInputStream(file)) {
      tree.file(fileName, mode, Files.size(file), whole);
    }
    return tree.finish(
        "the package is %s, so it installs unchanged, as the single file '%s'"
            .formatted(kind, fileName));
  }

  private static InputStream decompressed(PackageFormat format, InputStream raw) {
    return new BufferedInputStream(
        new ArchiveInput(() ->
            format == PackageFormat.GZIP
                ? new GZIPInputStream(raw, BUFFER)
                : new BZip2CompressorInputStream(raw, /* decompressConcatenated= */ true)),
        BUFFER);
  }

  private static byte[] peek(InputStream in) throws IOException {
    in.mark(TarReader.BLOCK);
    byte[] start = in.readNBytes(TarReader.BLOCK);
    in.reset();
    return start;
  }
}
