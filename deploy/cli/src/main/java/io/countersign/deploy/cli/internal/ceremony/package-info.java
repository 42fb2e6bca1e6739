/** The {@code ceremony} and {@code join} commands, which create a ring from a reviewed plan. */
@NullMarked
package io.countersign.deploy.cli.internal.ceremony;

import org.jspecify.annotations.NullMarked;
