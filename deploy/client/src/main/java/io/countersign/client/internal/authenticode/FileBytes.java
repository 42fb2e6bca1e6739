package io.countersign.client.internal.authenticode;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.DetachedSignatures;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Reads ranges and little-endian numbers from a file. A read beyond its end is reported as damage.
 */
final class FileBytes implements Closeable {
  private static final int HEAD = 64 * 1024;
  private static final int CHUNK = 128 * 1024;

  private final Path path;
  private final long size;
  private final FileChannel channel;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK);

  FileBytes(Path path) throws IOException {
    this.path = path;
    this.size = Files.size(path);
    this.channel = FileChannel.open(path);
  }

  long size() {
    return size;
  }

  byte[] head() throws IOException {
    return read(0, (int) Math.min(size, HEAD)).array();
  }

  ByteBuffer read(long from, int length) throws IOException {
    return fill(ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN), from);
  }

  int u16(long at) throws IOException {
    return read(at, Short.BYTES).getChar();
  }

  long u32(long at) throws IOException {
    return Integer.toUnsignedLong(read(at, Integer.BYTES).getInt());
  }

  /** Passes a range on in pieces, which share one buffer. */
  void copy(long from, long until, Consumer<ByteBuffer> sink) throws IOException {
    for (long at = from; at < until; at += CHUNK) {
      sink.accept(fill(chunk.clear().limit((int) Math.min(CHUNK, until - at)), at));
    }
  }

  void copyTo(long until, FileChannel empty) throws IOException {
    for (long at = 0; at < until; at = empty.position()) {
      require(channel.transferTo(at, until - at, empty) > 0, "it ends too early");
    }
  }

  private ByteBuffer fill(ByteBuffer buffer, long from) throws IOException {
    while (buffer.hasRemaining()) {
      require(channel.read(buffer, from + buffer.position()) >= 0, "it ends too early");
    }
    return buffer.flip();
  }

  void require(boolean holds, String damage) {
    if (!holds) {
      throw damaged(damage);
    }
  }

  FormatException damaged(String how) {
    return refused("is damaged (" + how + ")", "build or copy it again");
  }

  FormatException foreign() {
    return refused("is no EXE, DLL, MSI or UEFI binary", "name one, or choose another format");
  }

  FormatException unsupported(String form, String step) {
    return DetachedSignatures.unsupported(path + " " + form, step);
  }

  FormatException refused(String cause, String step) {
    return new FormatException(path + " " + cause + ": " + step);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
