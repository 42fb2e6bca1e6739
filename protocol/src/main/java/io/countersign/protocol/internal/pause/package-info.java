/**
 * Pauses. One person signs a {@link Pause}, and devices then sign nothing in its scope but {@link
 * Repair}, until a quorum of the {@link Resumers} has each signed a {@link Resume}. Both travel in
 * a {@link PauseMessage}, and a device confirms them with a {@link PauseReceipt}.
 */
@NullMarked
package io.countersign.protocol.internal.pause;

import org.jspecify.annotations.NullMarked;
