/** Serialization of journal events with akka-serialization-jackson. Not a public API. */
@NullMarked
package io.countersign.coordinator.journal.internal;

import org.jspecify.annotations.NullMarked;
