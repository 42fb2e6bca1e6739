/** The commands that take, verify and restore backups, and their options. */
@NullMarked
package io.countersign.deploy.cli.internal.backup;

import org.jspecify.annotations.NullMarked;
