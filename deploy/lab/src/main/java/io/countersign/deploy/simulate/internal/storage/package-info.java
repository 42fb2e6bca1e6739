/** Simulated disks that can lose what was not synced, and the stores on them. */
@NullMarked
package io.countersign.deploy.simulate.internal.storage;

import org.jspecify.annotations.NullMarked;
