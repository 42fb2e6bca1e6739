/** The commands of {@code countersign key openpgp}. */
@NullMarked
package io.countersign.deploy.cli.internal.openpgp;

import org.jspecify.annotations.NullMarked;
