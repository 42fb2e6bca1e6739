/**
 * The {@code bench} and {@code drill} commands. They are optional: the command line finds them
 * through a service loader.
 */
@NullMarked
package io.countersign.deploy.cli.internal.lab;

import org.jspecify.annotations.NullMarked;
