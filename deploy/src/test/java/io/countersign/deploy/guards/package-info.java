/**
 * Programs run by the acceptance scripts {@code guards-*.sh}: replay tests, log tampering, and
 * scans for secrets in memory and on disk.
 */
@NullMarked
package io.countersign.deploy.guards;

import org.jspecify.annotations.NullMarked;
