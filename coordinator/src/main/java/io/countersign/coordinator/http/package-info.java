/** The settings of the coordinator's HTTP API. {@code internal.routes} has the API itself. */
@NullMarked
package io.countersign.coordinator.http;

import org.jspecify.annotations.NullMarked;
