/** Relays excerpts of the devices' audit logs to their readers. */
@NullMarked
package io.countersign.coordinator.internal.excerpt;

import org.jspecify.annotations.NullMarked;
