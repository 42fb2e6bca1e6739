/** The commands that fetch and install a licensed release. */
@NullMarked
package io.countersign.deploy.cli.internal.install;

import org.jspecify.annotations.NullMarked;
