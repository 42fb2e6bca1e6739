package io.countersign.service.internal.policy;

/**
 * The keys of a label that a retired root key still gives, if the store lacks them. Whoever has
 * that root key can forge data under those keys. {@link #toString} is the spelling in policies.
 */
public enum RetiredRoots {
  NONE,
  /** The keys that data named before the root key was retired. */
  SEEN,
  /** Every key. Only a label for encryption may have this. */
  ALL;

  @Override
  public String toString() {
    return Words.of(this);
  }
}
