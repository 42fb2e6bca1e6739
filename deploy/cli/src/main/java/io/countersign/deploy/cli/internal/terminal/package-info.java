/**
 * Standard output and error, confirmation prompts, argument normalization and error reporting. All
 * text goes through {@link Console}; {@link FailureHandler} maps exceptions to exit codes.
 */
@NullMarked
package io.countersign.deploy.cli.internal.terminal;

import org.jspecify.annotations.NullMarked;
