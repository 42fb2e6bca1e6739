/**
 * The set-up of the recommended ring. {@code CiLookup} and {@code SetupReview} check the team's
 * answers before any key is made. After the ceremony, {@code SetupRun} asks for one record and then
 * for the keys' certificates, and {@code ProjectFiles} writes what the team commits. {@code
 * KeptFiles} reports where files of an earlier run differ. {@code TrialSetup} stands in for people
 * and their CA on one machine.
 */
@NullMarked
package io.countersign.admin.internal.setup;

import org.jspecify.annotations.NullMarked;
