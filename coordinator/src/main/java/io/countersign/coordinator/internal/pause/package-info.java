/** The pauses that the coordinator keeps, and the devices' acknowledgements of them. */
@NullMarked
package io.countersign.coordinator.internal.pause;

import org.jspecify.annotations.NullMarked;
