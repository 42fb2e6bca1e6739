/**
 * Describes a change of the ring's configuration and its consequences, such as the backups that it
 * makes useless or the keys that it loses. Start with {@link AdminReview}.
 */
@NullMarked
package io.countersign.sheets.internal.changes;

import org.jspecify.annotations.NullMarked;
