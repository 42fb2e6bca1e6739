package io.countersign.service.internal.policy;

import java.time.Duration;
import java.util.Map;

/**
 * The policy's terms for logon and tokens.
 *
 * @param tokenLifetime the time from a logon or renewal to the token's expiry
 * @param sessionLifetime the time after a logon at which renewals end
 * @param nonceRequired the callers who must add a one-time proof to every call
 * @param workloads by logon name
 */
public record LogonRules(
    Duration tokenLifetime,
    Duration sessionLifetime,
    Callers nonceRequired,
    Map<String, Workload> workloads) {
  public static final Duration LONGEST_TOKEN = Duration.ofHours(24);
}
