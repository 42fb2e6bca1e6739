/**
 * The signatures of public types in {@code evidence} name {@link Use}, {@link NameRule} and {@link
 * ConsentVotes}. Everything else is in a subpackage for its subject.
 */
@NullMarked
package io.countersign.protocol.evidence.internal;

import org.jspecify.annotations.NullMarked;
