/** Durations as text. Internal: not part of the supported API. */
@NullMarked
package io.countersign.protocol.time.internal;

import org.jspecify.annotations.NullMarked;
