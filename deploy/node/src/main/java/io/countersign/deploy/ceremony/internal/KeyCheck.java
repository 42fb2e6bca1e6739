package io.countersign.deploy.ceremony.internal;

import java.security.PublicKey;
import java.util.Optional;

/**
 * The table's check of a ceremony's public keys. It runs as soon as they are known, before any
 * record is signed, and an objection aborts the ceremony.
 */
@FunctionalInterface
public interface KeyCheck {
  KeyCheck NONE = (name, key) -> Optional.empty();

  /** Returns the reason why the ring must not get this key, if there is one. */
  Optional<String> objection(String name, PublicKey key);
}
