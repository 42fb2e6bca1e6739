package io.countersign.deploy.console.internal;

import java.util.List;

/**
 * The answer to {@code GET /api/hello}. The page checks it against the ring's records.
 *
 * @param ring SHA-256 of record 0, in hex
 * @param agreementKey the node's SubjectPublicKeyInfo, in hex
 * @param local true if the page is served from the person's own installation
 * @param coordinators those to which the node relays
 */
record Hello(
    String ring,
    String ringName,
    String node,
    String agreementKey,
    boolean passkeys,
    boolean local,
    List<String> coordinators) {

  /** Passkeys belong to the node's origin, so a page at another cannot use them. */
  Hello onLoopback() {
    return new Hello(ring, ringName, node, agreementKey, false, true, coordinators);
  }
}
