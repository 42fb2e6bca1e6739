/**
 * Delegation certificates and their revocations. {@code DelegationStore} journals them, {@code
 * DelegationBook} is the resulting state and its rules, and {@code LatestBook} shares the latest
 * book with the rest of the coordinator. {@code DelegationView} is the API's JSON.
 */
@NullMarked
package io.countersign.coordinator.internal.delegation;

import org.jspecify.annotations.NullMarked;
