/** Making, checking and restoring backups. */
@NullMarked
package io.countersign.admin.internal.backup;

import org.jspecify.annotations.NullMarked;
