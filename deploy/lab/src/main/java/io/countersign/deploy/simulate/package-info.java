/**
 * A whole ring in one thread (issue 7): the real nodes on virtual time, with a network and disks
 * that fail as a seed says, and with what has to hold checked at every message. The same seed is
 * the same run.
 */
@NullMarked
package io.countersign.deploy.simulate;

import org.jspecify.annotations.NullMarked;
