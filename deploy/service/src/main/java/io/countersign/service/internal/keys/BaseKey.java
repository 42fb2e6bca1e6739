package io.countersign.service.internal.keys;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The service's own keys. They roll over as other labels do, and never enter a token. */
public enum BaseKey {
  /** Authenticates logon tokens. */
  TOKEN("token", "HS256", KeyType.HMAC_256),
  /** Receives imported keys. */
  IMPORT("import", "ECDH-ES+A256KW", KeyType.EC_P256),
  /** Wraps encryption keys. */
  WRAP_ENCRYPT("wrap-encrypt", "A256GCM", KeyType.AES_256),
  /** Wraps MAC keys. */
  WRAP_MAC("wrap-mac", "A256GCM", KeyType.AES_256),
  /** Wraps signature keys. */
  WRAP_SIGN("wrap-sign", "A256GCM", KeyType.AES_256);

  @SuppressWarnings("ImmutableEnumChecker") // A record of immutable fields.
  private final Label label;

  BaseKey(String name, String mechanism, KeyType type) {
    label = new Label("base/" + name, mechanism, type, Duration.ofHours(1), false, false, 0);
  }

  public Label label() {
    return label;
  }

  /** Returns the base key with a label such as {@code base/token}. */
  public static Optional<BaseKey> named(String label) {
    return Stream.of(values()).filter(key -> key.label.name().equals(label)).findFirst();
  }

  static BaseKey wrapping(KeyType type) {
    if (!type.isSecret()) {
      return WRAP_SIGN;
    }
    return type.algorithm().equals("AES") ? WRAP_ENCRYPT : WRAP_MAC;
  }
}
