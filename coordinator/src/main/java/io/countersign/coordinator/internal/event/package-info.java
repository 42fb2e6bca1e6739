/**
 * The persistent side of a request.
 *
 * <p>{@code RequestEvent} is the journal's format and {@code RequestState} the fold over those
 * events; {@code ResolvedRequest} is the request with its key and signing mode, and {@code
 * MandateState} what concerns batches and grants. {@code AuditEntries} derives audit log entries
 * from events, and {@code EvidenceWriter} derives the evidence file of a signed request.
 */
@NullMarked
package io.countersign.coordinator.internal.event;

import org.jspecify.annotations.NullMarked;
