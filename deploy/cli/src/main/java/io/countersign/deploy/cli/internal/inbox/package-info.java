/** The commands for approvers: list, approve, refuse and follow requests, and delegate. */
@NullMarked
package io.countersign.deploy.cli.internal.inbox;

import org.jspecify.annotations.NullMarked;
