/**
 * Options that many commands share. {@link RingOptions} selects a ring on this machine, and the
 * others locate an approver's card or a trusted configuration record.
 */
@NullMarked
package io.countersign.deploy.cli.internal.options;

import org.jspecify.annotations.NullMarked;
