/**
 * Setting up a new ring. This package completes the ring that {@code ring init} describes. {@code
 * CiLookup} and {@code SetupReview} check the team's answers before any key is made. After the
 * ceremony, {@code SetupRun} asks for one record and then for the keys' certificates, and {@code
 * ProjectFiles} writes what the team commits. {@code KeptFiles} reports where files of an earlier
 * run differ. {@code ImportedKeys} keeps the identity of existing keys. {@code TrialSetup} stands
 * in for people and their CA on one machine.
 *
 * <p>The subpackage {@code ceremony} has the steps around the key ceremony of any ring: the ring
 * file, the administrator's card, the checks before it, and the installation after it.
 */
@NullMarked
package io.countersign.admin.internal.setup;

import org.jspecify.annotations.NullMarked;
