/**
 * The commands for approvers: list, approve, refuse and follow requests. {@link Approver} holds the
 * open card, and {@link Sheet} is what they read before they decide.
 */
@NullMarked
package io.countersign.deploy.cli.internal.inbox;

import org.jspecify.annotations.NullMarked;
