/**
 * Writes and verifies minutes: a folder that proves offline what some keys signed in a period, and
 * who approved. Each laptop writes one for each meeting, and an auditor can have one of any ring.
 *
 * <p>{@link MinutesFolder} has the layout.
 */
@NullMarked
package io.countersign.admin.internal.minutes;

import org.jspecify.annotations.NullMarked;
