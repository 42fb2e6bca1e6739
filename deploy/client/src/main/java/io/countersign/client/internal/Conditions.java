package io.countersign.client.internal;

import org.jspecify.annotations.Nullable;

/**
 * Holds the last list of grants, for a conditional submission ({@code ifGrants}). The condition
 * saves a call before each signature, and the coordinator checks it each time. Thread-safe.
 */
final class Conditions {
  private volatile Grants.@Nullable Listing grants;

  Grants.@Nullable Listing grants() {
    return grants;
  }

  void remember(Grants.Listing listing) {
    grants = listing;
  }
}
