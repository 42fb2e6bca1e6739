package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One device's share of one key, loaded into an engine: a secret integer for each row.
 *
 * <p>Secrets: the integers, which stay inside the engine. Timing: {@link #checkAgainst} has the
 * engine's timing. Thread-safe until closed.
 */
public final class KeyShare implements AutoCloseable {
  private final int device;
  private final Family family;
  private final KeyId keyId;
  private final List<SecretInteger> rows;
  private @Nullable NoncePool nonces;
  private boolean closed;

  /** v raised to each of this share's {@link ShareOffsets}, which blinding needs. Not secret. */
  final Map<BigInteger, BigInteger> powersOfV = new ConcurrentHashMap<>();

  private KeyShare(int device, Family family, KeyId keyId, List<SecretInteger> rows) {
    this.device = device;
    this.family = family;
    this.keyId = keyId;
    this.rows = List.copyOf(rows);
  }

  /**
   * Loads a device's share into an engine. The caller keeps and wipes the arrays.
   *
   * @param record the key's public data
   * @param device index from 1
   * @param rows big-endian magnitudes, one per row of the perfect hash family
   * @throws CheckFailed {@code share} if the number of rows, the index or a length is wrong;
   *     nothing stays loaded
   */
  public static KeyShare load(
      SecretArithmetic engine, PublicRecord record, int device, List<byte[]> rows) {
    if (rows.size() != record.phf().size() || device < 1 || device > record.threshold().n()) {
      throw new CheckFailed(
          "share",
          "device %d has %d rows, need %d rows and a device of 1 to %d"
              .formatted(device, rows.size(), record.phf().size(), record.threshold().n()));
    }
    List<SecretInteger> loaded = new ArrayList<>();
    try {
      for (byte[] row : rows) {
        loaded.add(engine.load(row, record.shareBits()));
      }
    } catch (IllegalArgumentException e) {
      loaded.forEach(SecretInteger::close);
      throw new CheckFailed(
          "share", "row %d exceeds %d bits".formatted(loaded.size(), record.shareBits()));
    }
    return new KeyShare(device, record.family(), record.keyId(), loaded);
  }

  /**
   * Wraps secrets that are already in an engine, such as those decrypted from share files.
   *
   * @param record the key's public data
   * @param device index from 1
   * @param secrets one per row of the perfect hash family; the share takes ownership
   * @throws CheckFailed {@code share} if their number or the index is wrong
   */
  public static KeyShare of(PublicRecord record, int device, List<SecretInteger> secrets) {
    if (secrets.size() != record.phf().size() || device < 1 || device > record.threshold().n()) {
      throw new CheckFailed(
          "share",
          "need %d rows of a device in 1..%d, got %d rows of device %d"
              .formatted(record.phf().size(), record.threshold().n(), secrets.size(), device));
    }
    return new KeyShare(device, record.family(), record.keyId(), secrets);
  }

  /** The device's index, from 1. */
  public int device() {
    return device;
  }

  /** Returns the sharing family. */
  public Family family() {
    return family;
  }

  /** Returns the number of rows. */
  public int size() {
    return rows.size();
  }

  /**
   * Verifies the share against its public verification values: {@code |v^a| = v_s} for every row.
   *
   * @throws CheckFailed {@code share:key} for another key's public data, {@code share:value} on a
   *     mismatch
   */
  public void checkAgainst(PublicRecord record) {
    checkKey(record);

    for (int row = 0; row < rows.size(); row++) {
      BigInteger value =
          switch (family) {
            case MULT, ADD, PLAIN, POLY, POLYZ ->
                record
                    .group(ModularPower.JAVA)
                    .reduce(rows.get(row).pow(record.v(), record.modulus()));
            case FROST -> SecretScalars.of(rows.get(row)).timesBase().number();
          };
      if (!value.equals(record.verificationValue(row, device))) {
        throw new CheckFailed(
            "share:value",
            "the share of row %d at device %d does not match its verification value"
                .formatted(row, device));
      }
    }
  }

  /**
   * Precomputes the nonce for one proof. Call it while the device is idle.
   *
   * @param engine the engine that holds the share
   * @return true if the pool has room for another
   * @throws CheckFailed {@code share:key} for another key's public data
   */
  public boolean prepareProof(PublicRecord record, SecretArithmetic engine) {
    return nonces(record, engine).prepare(rows.get(0));
  }

  /** Returns the number of precomputed nonces that are still unused. */
  public synchronized int preparedProofs() {
    return nonces == null ? 0 : nonces.size();
  }

  /** Returns the nonce pool, which is created empty on first use. */
  synchronized NoncePool nonces(PublicRecord record, SecretArithmetic engine) {
    if (nonces == null) {
      checkKey(record);
      nonces = new NoncePool(record, engine);
      if (closed) {
        nonces.close();
      }
    }
    return nonces;
  }

  void checkKey(PublicRecord record) {
    KeyId wanted = record.keyId();
    if (!keyId.equals(wanted)) {
      throw new CheckFailed("share:key", "the share is of key " + keyId + ", need " + wanted);
    }
  }

  SecretInteger secret(int row) {
    return rows.get(row);
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    rows.forEach(SecretInteger::close);
    if (nonces != null) {
      nonces.close();
    }
  }

  @Override
  public String toString() {
    return "KeyShare[device=" + device + ", family=" + family.label() + ", redacted]";
  }
}
