/**
 * The commands that license a package, state that it is the newest, and write the terminals' trust
 * file.
 */
@NullMarked
package io.countersign.deploy.cli.internal.licensing;

import org.jspecify.annotations.NullMarked;
