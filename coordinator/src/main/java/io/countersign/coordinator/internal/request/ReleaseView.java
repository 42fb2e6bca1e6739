package io.countersign.coordinator.internal.request;

import java.util.List;

/**
 * The answer of {@code GET /v1/inbox/ID/release}: signed requests, which the caller must verify. A
 * release is a set of files that are approved together, with one batch request for each key.
 *
 * @param parts the requester's batches whose names say that they belong to this release
 * @param previous the same for the earlier release that this one follows
 */
public record ReleaseView(List<String> parts, List<String> previous) {}
