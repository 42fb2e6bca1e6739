/** {@code countersign serve console}: the web console, served from one's own installation. */
@NullMarked
package io.countersign.deploy.cli.internal.console;

import org.jspecify.annotations.NullMarked;
