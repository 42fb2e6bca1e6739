/**
 * A node's secret files under a key that never leaves a PKCS#11 token. {@code ProtectedFiles} reads
 * and writes the files, in the format of {@code Envelope}. {@code Protection} keeps a directory's
 * keys and PINs. {@code TokenProcess} starts {@code TokenChild}, which alone loads the token's
 * library.
 */
@NullMarked
package io.countersign.protocol.engine.internal.token;

import org.jspecify.annotations.NullMarked;
