/**
 * The TCP and TLS listener under the coordinator's API and the web servers of other nodes: {@code
 * Listener}, bounded by its {@code ConnectionTable}.
 */
@NullMarked
package io.countersign.coordinator.http.internal;

import org.jspecify.annotations.NullMarked;
