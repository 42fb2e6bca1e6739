/**
 * The options that all commands for a change of a ring share, and the command for record formats.
 */
@NullMarked
package io.countersign.deploy.cli.internal.change;

import org.jspecify.annotations.NullMarked;
