/**
 * Help, version text, shell completion, man pages and the reference page, all derived from the
 * picocli model.
 */
@NullMarked
package io.countersign.deploy.cli.internal.help;

import org.jspecify.annotations.NullMarked;
