package io.countersign.device;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;

/** Lets the compatibility tests read a record that a device voted for. */
public final class StoredVote {
  private StoredVote() {}

  public static Octets record(Path shares, long sequence, Octets digest) throws IOException {
    return new VotedRecords(shares).read(sequence, digest);
  }
}
