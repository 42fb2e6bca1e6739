/**
 * The PostgreSQL database that several coordinators of a ring share. It alone decides which of them
 * may write, so neither their clocks nor the network between them can.
 *
 * <ul>
 *   <li>{@link Database}: connections and schema
 *   <li>{@link Lease}: selects the serving coordinator
 *   <li>{@link SharedJournal}: the request journal
 *   <li>{@link SharedRecords}: the configuration records after number 0
 *   <li>{@link DocumentCleaner}: removes the documents of ended requests
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.shared;

import org.jspecify.annotations.NullMarked;
