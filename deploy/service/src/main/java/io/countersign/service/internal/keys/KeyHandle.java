package io.countersign.service.internal.keys;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Provider;
import java.security.PublicKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One version of a label. Holds no key in clear. Keep it for one call only. */
public final class KeyHandle {
  /** An operation with a key. It may run again on another engine, so it has no side effects. */
  public interface Use<T> {
    /**
     * Performs the operation.
     *
     * @param key a secret or private key, whose encoding may be unavailable
     * @param provider the provider to use with the key; null for the JDK's default
     */
    T with(Key key, @Nullable Provider provider) throws GeneralSecurityException;
  }

  private final Engines engines;
  private final Engines.Demand demand;
  private final KeyInfo info;

  KeyHandle(Engines engines, Engines.Demand demand, KeyInfo info) {
    this.engines = engines;
    this.demand = demand;
    this.info = info;
  }

  public String uid() {
    return info.uid();
  }

  /** Returns this version's mechanism, which may differ from the label's present one. */
  public String mechanism() {
    return info.mechanism();
  }

  public KeyInfo info() {
    return info;
  }

  /** Returns the public key, or empty for a symmetric key. */
  public Optional<PublicKey> publicKey() {
    return info.type().isSecret()
        ? Optional.empty()
        : Optional.of(info.type().decodePublic(demand.version().publicKey()));
  }

  /**
   * Runs an operation on the next engine, and on another if that engine has failed.
   *
   * @throws GeneralSecurityException if the operation fails on a working engine
   * @throws KeyException if no engine is available
   */
  public <T> T use(Use<T> use) throws GeneralSecurityException {
    return engines.use(demand, use);
  }

  @Override
  public String toString() {
    return uid();
  }
}
