package io.countersign.admin.internal.index;

import io.airlift.compress.v3.zstd.ZstdJavaInputStream;
import io.countersign.protocol.internal.text.Printable;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.jspecify.annotations.Nullable;
import org.tukaani.xz.SingleXZInputStream;

/**
 * Unpacks a file by the suffix of its name, as apt and dnf do, up to a limit. Reading throws an
 * {@link IndexException} that names the file if it is damaged or too large.
 *
 * <p>Data after the first xz or bzip2 stream is refused, because some clients read it and others do
 * not.
 */
final class Unpacker extends InputStream {
  /** The suffixes of the compressed forms, from the quickest to unpack to the slowest. */
  static final List<String> SUFFIXES = List.of(".gz", ".zst", ".xz", ".bz2");

  /** The usual limit, before and after unpacking. */
  static final long MAX_BYTES = 2L << 30;

  /** Enough for {@code xz -9}. */
  private static final int MAX_XZ_KIB = 66 * 1024;

  private static final int BUFFER = 64 * 1024;

  private final String name;
  private final InputStream packed;
  private final long limit;
  private @Nullable InputStream plain;
  private long count;

  private Unpacker(String name, InputStream packed, long limit) {
    this.name = name;
    this.packed = new BufferedInputStream(packed, BUFFER);
    this.limit = limit;
  }

  /**
   * Returns a file's content. A name with none of the {@link #SUFFIXES} is that of a plain file.
   *
   * @param packed is read to its end with the result, and closed with it
   * @param limit the most bytes that it may unpack to
   */
  static InputStream open(String name, InputStream packed, long limit) {
    return new Unpacker(name, packed, limit);
  }

  /** Returns a name without the suffix of its compression. */
  static String plainName(String name) {
    return name.substring(0, name.length() - suffix(name).length());
  }

  static String suffix(String name) {
    return SUFFIXES.stream().filter(name::endsWith).findFirst().orElse("");
  }

  private InputStream decoder() throws IOException {
    return switch (suffix(name)) {
      case ".gz" ->
          GzipCompressorInputStream.builder()
              .setInputStream(packed)
              .setDecompressConcatenated(true)
              .get();
      case ".zst" -> new ZstdJavaInputStream(packed);
      case ".xz" -> new SingleXZInputStream(packed, MAX_XZ_KIB);
      case ".bz2" -> new BZip2CompressorInputStream(packed, false);
      default -> packed;
    };
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) {
    int read;
    try {
      if (plain == null) {
        plain = decoder();
      }
      read = plain.read(into, offset, length);
      if (read < 0) {
        requireEnd();
      }
    } catch (IndexException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // The decoders report some damage with unchecked exceptions.
      throw new IndexException(
          "%s cannot be read (%s): make or fetch it again"
              .formatted(IndexPaths.shown(name), Printable.cause(e)));
    }
    count += Math.max(read, 0);
    if (count > limit) {
      throw new IndexException(
          "%s has more than %d bytes of content, which is too much to check: make it smaller"
              .formatted(IndexPaths.shown(name), limit));
    }
    return read;
  }

  /**
   * Refuses further content after the first compressed stream. An empty stream passes:
   * apt-ftparchive ends an xz file with one, and every client reads it alike.
   */
  private void requireEnd() throws IOException {
    if (hasMore() && (!name.endsWith(".xz") || decoder().read() >= 0 || hasMore())) {
      throw new IOException("data follows the first compressed stream");
    }
  }

  private boolean hasMore() throws IOException {
    packed.mark(1);
    boolean more = packed.read() >= 0;
    packed.reset();
    return more;
  }

  @Override
  public void close() throws IOException {
    try (packed) {
      if (plain != null) {
        plain.close();
      }
    }
  }
}
