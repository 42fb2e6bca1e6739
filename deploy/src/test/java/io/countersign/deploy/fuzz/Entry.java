package io.countersign.deploy.fuzz;

import java.io.IOException;
import java.util.List;

/** A fuzz target: one place where untrusted bytes enter the product. Not thread-safe. */
public interface Entry {
  /** Returns the input's structure, which mutations preserve. */
  Form form();

  /** Returns valid inputs, as honest parties produce them. */
  List<byte[]> samples() throws IOException;

  /** Returns the maximum input size; the product rejects longer input before it gets here. */
  default int most() {
    return 1 << 20;
  }

  /**
   * Passes the input to the product's code, in whatever envelope or signature it needs to get
   * there. Undocumented exceptions propagate.
   *
   * @return true if it was accepted, false if it was rejected with the documented error
   */
  boolean take(byte[] octets) throws IOException;
}
