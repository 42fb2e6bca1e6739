/**
 * Changing a ring. Each change becomes the next configuration record, which people approve and the
 * ring signs. This package has the steps that all changes share. {@link RingUpdater} leads: {@link
 * RecordProposal} has the record signed, {@link Drafts} lets a repeated call continue, {@link
 * DraftVersion} keeps it at the ring's version, and {@link RecordDelivery} hands the result to the
 * nodes. {@link KeyDealing} deals the keys that a change adds.
 *
 * <p>The subpackages:
 *
 * <ul>
 *   <li>{@code device}: adding, removing and replacing signing devices, and resharing keys.
 *   <li>{@code reshare}: following the progress of a resharing.
 *   <li>{@code member}: adding, moving and replacing the other nodes, and requesters.
 *   <li>{@code party}: a new party's keys and join request, and its entry in the record.
 *   <li>{@code join}: the exchange with a joining party's machine, and the installation there.
 *   <li>{@code key}: adding and deleting keys, and changing their purposes.
 *   <li>{@code policy}: approvers, their rights, and the devices' guards.
 *   <li>{@code renewal}: renewing certificates and cards.
 *   <li>{@code software}: listing the builds of Countersign that the ring may run.
 *   <li>{@code history}: showing the current and earlier records.
 * </ul>
 */
@NullMarked
package io.countersign.admin.internal.changes;

import org.jspecify.annotations.NullMarked;
