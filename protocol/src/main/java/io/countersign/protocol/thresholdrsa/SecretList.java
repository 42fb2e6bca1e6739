package io.countersign.protocol.thresholdrsa;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Secret integers that are erased together: a device's sub-shares from one source, or its new
 * share, with one integer per row.
 *
 * @param secrets the integers, which this list owns
 */
public record SecretList(List<SecretInteger> secrets) implements AutoCloseable {
  /** Copies the list. */
  public SecretList {
    secrets = List.copyOf(secrets);
  }

  /** Makes the secrets one by one. If one fails, the earlier ones are erased. */
  public static SecretList generate(int count, IntFunction<SecretInteger> make) {
    List<SecretInteger> made = new ArrayList<>();
    try {
      while (made.size() < count) {
        made.add(make.apply(made.size()));
      }
      return new SecretList(made);
    } finally {
      if (made.size() < count) {
        made.forEach(SecretInteger::close);
      }
    }
  }

  /** Returns one secret, which stays owned by this list. */
  public SecretInteger get(int index) {
    return secrets.get(index);
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    secrets.forEach(SecretInteger::close);
  }

  @Override
  public String toString() {
    return "SecretList[" + secrets.size() + ", redacted]";
  }
}
