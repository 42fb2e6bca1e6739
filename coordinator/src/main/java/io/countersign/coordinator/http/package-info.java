/**
 * The settings of the coordinator's HTTP API. {@code internal} has the web layer, and {@code
 * internal.routes} the API itself.
 */
@NullMarked
package io.countersign.coordinator.http;

import org.jspecify.annotations.NullMarked;
