/**
 * The client's machinery, which the command line shares. {@code Coordinators} fails over between
 * {@code CoordinatorConnection}s, {@code PendingRequests} makes a repeated request idempotent, and
 * {@code RequestPoller} waits for the result. {@code Batches} has a batch approved, {@code
 * SlicePlan} divides it into slices, and {@code BatchCollector} has those signed.
 */
@NullMarked
package io.countersign.client.internal;

import org.jspecify.annotations.NullMarked;
