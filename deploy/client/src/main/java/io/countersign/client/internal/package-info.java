/**
 * The client's machinery, which the command line shares. {@code Coordinators} fails over between
 * {@code CoordinatorConnection}s, {@code PendingRequests} makes a repeated request idempotent, and
 * {@code RequestPoller} waits for the result.
 */
@NullMarked
package io.countersign.client.internal;

import org.jspecify.annotations.NullMarked;
