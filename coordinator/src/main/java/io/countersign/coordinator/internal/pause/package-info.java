/**
 * Pauses at the coordinator. {@link PauseStore} journals the {@link PauseBook}, {@link PauseRelay}
 * keeps the devices in step with it, and {@link PauseBoard} shows both to the API.
 */
@NullMarked
package io.countersign.coordinator.internal.pause;

import org.jspecify.annotations.NullMarked;
