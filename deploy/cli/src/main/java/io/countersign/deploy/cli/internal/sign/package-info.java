/** The commands that request, fetch and verify signatures. Start at {@link SignCommand}. */
@NullMarked
package io.countersign.deploy.cli.internal.sign;

import org.jspecify.annotations.NullMarked;
