package io.countersign.coordinator.internal.assessment;

import java.util.List;

/**
 * The JSON of {@code GET /v1/oversight}: requests that people should know of, though no decision is
 * asked of them. These are grants (approvals in advance) with signatures left, and requests whose
 * file differs from a site's own build.
 *
 * @param differences newest first
 */
public record Oversight(List<LiveGrant> grants, List<BuildDifference> differences) {
  public static final Oversight NONE = new Oversight(List.of(), List.of());
}
