/**
 * The Ed25519 group, and the public arithmetic of FROST(Ed25519, SHA-512) from RFC 9591. Secret
 * scalars belong to the engines.
 */
@NullMarked
package io.countersign.protocol.internal.ed25519;

import org.jspecify.annotations.NullMarked;
