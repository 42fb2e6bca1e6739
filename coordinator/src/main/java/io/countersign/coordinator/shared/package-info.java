/**
 * Several coordinators of one ring, on one PostgreSQL database (I6): the journal of requests, the
 * ring's records, and the lease that says which of them answers. Everything that they agree on they
 * agree on there, so that no clock and no network between them decides who writes.
 *
 * <pre>
 *   {@link Database}       where it is, and the tables
 *   {@link Lease}          held by one coordinator's life; the journal takes events from nobody else
 *   {@link SharedJournal}  Akka's settings of the journal, and which requests it holds
 *   {@link SharedRecords}  the ring's records after number 0
 *   {@link DocumentCleaner}  removes the documents of ended requests
 * </pre>
 */
@NullMarked
package io.countersign.coordinator.shared;

import org.jspecify.annotations.NullMarked;
