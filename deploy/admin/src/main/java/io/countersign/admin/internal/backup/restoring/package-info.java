/**
 * Chooses a backup, and restores its node or requester. The ring's next configuration record must
 * then list the restore. Start with {@link Restore}. {@link StandbyWatch} restores a device on its
 * hot standby, when the device is down.
 */
@NullMarked
package io.countersign.admin.internal.backup.restoring;

import org.jspecify.annotations.NullMarked;
