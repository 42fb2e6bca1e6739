/** The choice among a host's addresses. */
@NullMarked
package io.countersign.protocol.internal.net;

import org.jspecify.annotations.NullMarked;
