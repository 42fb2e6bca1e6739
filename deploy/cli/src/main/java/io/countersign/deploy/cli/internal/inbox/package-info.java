/**
 * The commands for approvers: list, approve, refuse and follow requests. {@link Approver} holds the
 * open card.
 */
@NullMarked
package io.countersign.deploy.cli.internal.inbox;

import org.jspecify.annotations.NullMarked;
