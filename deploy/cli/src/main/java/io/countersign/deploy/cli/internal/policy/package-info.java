/**
 * The {@code admin} commands for approvers and the access policy. {@link ApproverChanges} and
 * {@link PolicyChanges} describe each change without I/O; {@link Names} checks what the user typed
 * against the ring.
 */
@NullMarked
package io.countersign.deploy.cli.internal.policy;

import org.jspecify.annotations.NullMarked;
