/** The commands that show how a ring's configuration has changed. */
@NullMarked
package io.countersign.deploy.cli.internal.history;

import org.jspecify.annotations.NullMarked;
