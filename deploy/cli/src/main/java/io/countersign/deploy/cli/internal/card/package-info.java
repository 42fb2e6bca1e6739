/**
 * {@code countersign card}: {@link io.countersign.deploy.cli.internal.card.CardCommands} has the
 * commands, and {@code CardReport} is what they print. None of them needs a ring.
 */
@NullMarked
package io.countersign.deploy.cli.internal.card;

import org.jspecify.annotations.NullMarked;
