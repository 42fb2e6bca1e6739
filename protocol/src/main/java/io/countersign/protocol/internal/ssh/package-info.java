/** OpenSSH's encodings of keys and certificates. */
@NullMarked
package io.countersign.protocol.internal.ssh;

import org.jspecify.annotations.NullMarked;
