/**
 * The commands that create, start, inspect and stop a ring on this machine. Start at {@link
 * UpCommand}.
 */
@NullMarked
package io.countersign.deploy.cli.internal.ring;

import org.jspecify.annotations.NullMarked;
