/**
 * Test fixtures that several modules share: a small in-memory ring built from insecure fixed
 * primes.
 */
@NullMarked
package io.countersign.protocol.testing;

import org.jspecify.annotations.NullMarked;
