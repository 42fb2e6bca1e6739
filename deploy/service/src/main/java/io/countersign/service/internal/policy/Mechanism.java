package io.countersign.service.internal.policy;

import java.util.Optional;

/** An algorithm that a policy can choose. {@link #toString} is its name in JOSE (RFC 7518). */
public enum Mechanism {
  A256GCM("A256GCM", Kind.ENCRYPTION),
  A256CBC_HS512("A256CBC-HS512", Kind.ENCRYPTION),
  /** Key agreement on P-256, then A256GCM. Encrypting needs only the public key. */
  ECDH_ES("ECDH-ES", Kind.ENCRYPTION),
  HS256("HS256", Kind.MAC),
  HS512("HS512", Kind.MAC),
  ES256("ES256", Kind.SIGNATURE),
  RS256("RS256", Kind.SIGNATURE),
  PS256("PS256", Kind.SIGNATURE);

  /** The function of a mechanism. A label keeps its kind when its mechanism changes. */
  public enum Kind {
    ENCRYPTION,
    MAC,
    SIGNATURE;

    @Override
    public String toString() {
      return Words.of(this);
    }
  }

  private final String joseName;
  private final Kind kind;

  Mechanism(String joseName, Kind kind) {
    this.joseName = joseName;
    this.kind = kind;
  }

  public static Optional<Mechanism> named(String joseName) {
    return Words.find(values(), joseName);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns true if the key is a pair. */
  public boolean isAsymmetric() {
    return this == ECDH_ES || kind == Kind.SIGNATURE;
  }

  /** Returns true if the key is an RSA key, as every key of the ring is. */
  public boolean isRsa() {
    return this == RS256 || this == PS256;
  }

  @Override
  public String toString() {
    return joseName;
  }
}
