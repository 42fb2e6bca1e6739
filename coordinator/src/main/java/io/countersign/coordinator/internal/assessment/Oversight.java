package io.countersign.coordinator.internal.assessment;

import java.util.List;

/**
 * The requests that need attention though nobody is asked; the JSON of {@code GET /v1/oversight}.
 *
 * @param differences newest first
 */
public record Oversight(List<LiveGrant> grants, List<BuildDifference> differences) {
  public static final Oversight NONE = new Oversight(List.of(), List.of());
}
