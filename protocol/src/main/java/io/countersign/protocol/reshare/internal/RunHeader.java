package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/**
 * The parameters of one run, as the coordinator chose them. {@link Run#of} verifies them.
 *
 * @param order the order's id
 * @param epoch the number of the new epoch
 * @param sources t old holders, ascending by their old index
 * @param row the old row that separates the sources
 * @param keys of the targets that take part, ascending by their new index
 */
public record RunHeader(
    Octets order, int epoch, List<String> sources, int row, List<SignedKey> keys) {
  public RunHeader {
    sources = List.copyOf(sources);
    keys = List.copyOf(keys);
  }

  /** Returns the names of the targets that take part. */
  public List<String> targets() {
    return keys.stream().map(SignedKey::device).toList();
  }
}
