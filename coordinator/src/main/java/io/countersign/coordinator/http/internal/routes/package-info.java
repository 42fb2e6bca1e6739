/**
 * The coordinator's HTTP API {@code /v1}; see {@code docs/reference/api.md}.
 *
 * <p>{@code ApiServer} is the entry point. {@code Routes} authenticates each call and passes it to
 * one of the other {@code *Routes} classes, each of which is a tree of {@code Route}s. Errors are
 * {@code Problem}s. The {@code *View} records are JSON responses.
 */
@NullMarked
package io.countersign.coordinator.http.internal.routes;

import org.jspecify.annotations.NullMarked;
