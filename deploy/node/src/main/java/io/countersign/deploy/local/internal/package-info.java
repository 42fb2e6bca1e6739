/** Helpers that the commands for local rings share. */
@NullMarked
package io.countersign.deploy.local.internal;

import org.jspecify.annotations.NullMarked;
