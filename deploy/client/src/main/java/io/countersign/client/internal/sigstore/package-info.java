/** The sigstore bundle, version 0.3, for a verifier that has the public key. */
@NullMarked
package io.countersign.client.internal.sigstore;

import org.jspecify.annotations.NullMarked;
