/** {@code countersign card}: the commands for a person's own card. */
@NullMarked
package io.countersign.deploy.cli.internal.card;

import org.jspecify.annotations.NullMarked;
