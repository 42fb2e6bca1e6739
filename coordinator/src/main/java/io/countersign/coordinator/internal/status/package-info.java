/**
 * Read-only reports: {@code StatusViews} builds the ring's status, {@code PolicyDetails} adds its
 * access policy, and {@code Counters} and {@code Ages} supply the metrics. {@code Overview}, {@code
 * Activity} and {@code Expiries} are for the web console.
 */
@NullMarked
package io.countersign.coordinator.internal.status;

import org.jspecify.annotations.NullMarked;
