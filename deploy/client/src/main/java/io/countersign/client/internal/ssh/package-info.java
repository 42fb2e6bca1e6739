/** OpenSSH's signature format, SSHSIG, and its encoding of public keys. */
@NullMarked
package io.countersign.client.internal.ssh;

import org.jspecify.annotations.NullMarked;
