package io.countersign.coordinator.internal.request;

import java.util.List;

/**
 * The answer of {@code GET /v1/inbox/ID/release}: signed requests, which the caller must verify.
 *
 * @param parts the requester's batches that claim the same release
 * @param previous the batches that claim the release which it names as the previous round
 */
public record ReleaseView(List<String> parts, List<String> previous) {}
