/** The service interface through which optional modules add commands. */
@NullMarked
package io.countersign.deploy.cli.internal.spi;

import org.jspecify.annotations.NullMarked;
