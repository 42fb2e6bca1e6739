/** Chooses the address at which to reach a host that has several, or is behind NAT. */
@NullMarked
package io.countersign.protocol.internal.net;

import org.jspecify.annotations.NullMarked;
