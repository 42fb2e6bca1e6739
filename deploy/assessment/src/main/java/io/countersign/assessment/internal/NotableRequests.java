package io.countersign.assessment.internal;

import java.util.List;

/**
 * The JSON of {@code GET /v1/oversight}: requests that people should know of, though no decision is
 * asked of them. These are grants (approvals in advance) with signatures left, requests whose file
 * differs from a site's own build, and approved requests that cannot be signed.
 *
 * @param differences newest first
 * @param blocked the oldest of each key
 */
public record NotableRequests(
    List<LiveGrant> grants, List<BuildDifference> differences, List<BlockedRequest> blocked) {
  public static final NotableRequests NONE = new NotableRequests(List.of(), List.of(), List.of());

  public NotableRequests with(List<BlockedRequest> requests) {
    return new NotableRequests(grants, differences, requests);
  }
}
