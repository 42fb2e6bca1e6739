package io.countersign.coordinator.internal.delegation;

/** A journal event about delegations. Times are seconds since 1970. */
sealed interface DelegationEvent {
  /** A principal registered a certificate, given as compact JWS. */
  record Registered(String certificate, long at) implements DelegationEvent {}

  /** A principal revoked a certificate with this compact JWS. */
  record Revoked(String revocation, long at) implements DelegationEvent {}
}
