/**
 * Drives resharing, from a pending order to the destruction of the old shares. It is a state
 * machine without threads, clocks or storage: devices are durable and idempotent, so after a
 * restart it starts another run. It sees no secret, and devices verify all that it relays.
 *
 * <ul>
 *   <li>{@code CustodyDriver} takes a {@code CustodyInput} and returns {@code CustodyEffect}s.
 *   <li>{@code OrderProgress} leads one order through its runs. A run is an {@code Invitation},
 *       then a {@code Distribution}. {@code Participants} remembers culprits, and {@code
 *       OrderViews} describes the order.
 *   <li>{@code RecordSigning} has the admin key sign the automatic record.
 *   <li>{@code Receipts} collects destruction receipts and finds the devices to retire.
 *   <li>{@code Questions} resends; {@code Turn} holds the context and effects of one step.
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.internal.custody;

import org.jspecify.annotations.NullMarked;
