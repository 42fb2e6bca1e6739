/** A node's sources of time: {@link NodeClock} pairs the wall clock with a monotonic counter. */
@NullMarked
package io.countersign.protocol.time;

import org.jspecify.annotations.NullMarked;
