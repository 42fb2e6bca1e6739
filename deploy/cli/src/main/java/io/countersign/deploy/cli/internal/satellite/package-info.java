/** The {@code satellite} commands, which switch devices off and on remotely. */
@NullMarked
package io.countersign.deploy.cli.internal.satellite;

import org.jspecify.annotations.NullMarked;
