/**
 * The callers of a crypto service: {@link DoCommand} makes one call as {@code CallerOptions} say,
 * and {@link UserCommands} edits the local users of a service on this machine.
 */
@NullMarked
package io.countersign.deploy.cli.internal.call;

import org.jspecify.annotations.NullMarked;
