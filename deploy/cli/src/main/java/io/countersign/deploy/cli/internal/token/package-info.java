/** The {@code token} commands, which manage bearer tokens for the HTTP API. */
@NullMarked
package io.countersign.deploy.cli.internal.token;

import org.jspecify.annotations.NullMarked;
