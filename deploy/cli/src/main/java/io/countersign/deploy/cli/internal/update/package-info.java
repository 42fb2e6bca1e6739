/** The command {@code node update} and its options. */
@NullMarked
package io.countersign.deploy.cli.internal.update;

import org.jspecify.annotations.NullMarked;
