package io.countersign.service.internal.ops;

import java.io.IOException;
import java.io.OutputStream;

/** Passes bytes to a function. Closing it closes nothing else. */
final class Sink extends OutputStream {
  /** Receives a range of bytes. */
  interface Target {
    void accept(byte[] bytes, int from, int length) throws IOException;
  }

  private final Target target;
  private long count;

  Sink(Target target) {
    this.target = target;
  }

  long count() {
    return count;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    target.accept(bytes, from, length);
    count += length;
  }
}
