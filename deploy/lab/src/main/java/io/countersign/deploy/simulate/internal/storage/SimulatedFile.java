package io.countersign.deploy.simulate.internal.storage;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.SeekableByteChannel;
import java.util.Arrays;

/** An append-only file on a simulated disk, whose tail may not be durable yet. */
public final class SimulatedFile {
  private static final int FIRST = 4096;

  private byte[] octets = new byte[FIRST];
  private int length;
  private int durable;

  int length() {
    return length;
  }

  public int durable() {
    return durable;
  }

  void append(byte[] more) {
    if (length + more.length > octets.length) {
      octets = Arrays.copyOf(octets, Math.max(2 * octets.length, length + more.length));
    }
    System.arraycopy(more, 0, octets, length, more.length);
    length += more.length;
  }

  void sync() {
    durable = length;
  }

  /** Truncates the file durably. */
  void cut(long to) {
    length = Math.toIntExact(to);
    durable = length;
  }

  /** Returns a copy of the durable part. */
  SimulatedFile durableCopy() {
    SimulatedFile copy = new SimulatedFile();
    copy.append(copy(0, durable));
    copy.sync();
    return copy;
  }

  public byte[] copy(int from, int to) {
    return Arrays.copyOfRange(octets, from, to);
  }

  InputStream read(long from) {
    return new ByteArrayInputStream(octets, Math.toIntExact(from), length - (int) from);
  }

  SeekableByteChannel channel() {
    return new Reader();
  }

  private final class Reader implements SeekableByteChannel {
    private int position;
    private boolean open = true;

    @Override
    public int read(ByteBuffer target) {
      int count = Math.min(target.remaining(), length - position);
      if (count <= 0) {
        return target.hasRemaining() ? -1 : 0;
      }
      target.put(octets, position, count);
      position += count;
      return count;
    }

    @Override
    public int write(ByteBuffer source) {
      throw new NonWritableChannelException();
    }

    @Override
    public long position() {
      return position;
    }

    @Override
    public SeekableByteChannel position(long to) {
      position = Math.toIntExact(to);
      return this;
    }

    @Override
    public long size() {
      return length;
    }

    @Override
    public SeekableByteChannel truncate(long size) {
      throw new NonWritableChannelException();
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void close() {
      open = false;
    }
  }
}
