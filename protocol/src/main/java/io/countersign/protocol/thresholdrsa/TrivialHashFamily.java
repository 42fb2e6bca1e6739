package io.countersign.protocol.thresholdrsa;

import java.util.HashSet;
import java.util.List;

/**
 * The trivial hash family of a key that is shared by a polynomial. Each device holds one share and
 * uses its index as its colour, so every signer set is separated. Headers and proofs refer to the
 * single row as {@link Enc#NONE}.
 */
final class TrivialHashFamily extends PerfectHashFamily {
  TrivialHashFamily(Threshold threshold) {
    super(threshold, List.of());
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public int parts() {
    return threshold().n();
  }

  @Override
  int part(int row, int device) {
    return device - 1;
  }

  @Override
  boolean hasRow(int row) {
    return row == Enc.NONE;
  }

  @Override
  public int index(int row) {
    return 0;
  }

  @Override
  public int number(int index) {
    return index == 0 ? Enc.NONE : index;
  }

  @Override
  public int colour(int row, int device) {
    return device;
  }

  @Override
  public boolean separates(int row, List<Integer> signers) {
    return hasRow(row) && new HashSet<>(signers).size() == signers.size();
  }

  @Override
  public List<Integer> rowsSeparating(List<Integer> signers) {
    return List.of(Enc.NONE);
  }

  @Override
  public String toString() {
    return "TrivialHashFamily[" + threshold() + "]";
  }
}
