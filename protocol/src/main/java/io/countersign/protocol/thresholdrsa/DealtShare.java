package io.countersign.protocol.thresholdrsa;

import java.util.Arrays;
import java.util.List;

/**
 * One device's share as raw bytes, in transit from the dealer to that device. The ceremony encrypts
 * the bytes and then wipes them.
 *
 * <p>Secrets: the bytes, wiped by {@link #close()}.
 */
public final class DealtShare implements AutoCloseable {
  private final PublicRecord record;
  private final int device;
  private final List<byte[]> rows;

  /** Takes ownership of the arrays. */
  DealtShare(PublicRecord record, int device, List<byte[]> rows) {
    this.record = record;
    this.device = device;
    this.rows = List.copyOf(rows);
  }

  /**
   * Wraps a received share, which is unverified until {@link KeyShare#checkAgainst} passes.
   *
   * @param rows one array per row; the share takes ownership and wipes them in {@link #close()}
   */
  public static DealtShare received(PublicRecord record, int device, List<byte[]> rows) {
    return new DealtShare(record, device, rows);
  }

  /** Identifies the sharing that this share belongs to. */
  public PublicRecord record() {
    return record;
  }

  /** Returns the index of the receiving device, from 1. */
  public int device() {
    return device;
  }

  /** Returns the number of rows. */
  public int size() {
    return rows.size();
  }

  /**
   * Returns a copy of one row's share, big-endian in {@code ceil(shareBits / 8)} bytes. The caller
   * wipes it.
   *
   * @param row index from 0
   */
  public byte[] octets(int row) {
    return rows.get(row).clone();
  }

  /** Loads the share into an engine. */
  public KeyShare load(SecretArithmetic engine) {
    return KeyShare.load(engine, record, device, rows);
  }

  /** Wipes the bytes. Idempotent. */
  @Override
  public void close() {
    rows.forEach(row -> Arrays.fill(row, (byte) 0));
  }

  @Override
  public String toString() {
    return "DealtShare[device=" + device + ", " + record.family().label() + ", redacted]";
  }
}
