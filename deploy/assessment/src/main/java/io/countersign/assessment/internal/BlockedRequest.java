package io.countersign.assessment.internal;

/**
 * A request that has its approvals and that no pause or rule holds back, but that cannot be signed.
 *
 * @param request its id
 * @param since the start of the wait, in seconds since 1970
 * @param missing one sentence on what prevents signing
 */
public record BlockedRequest(String request, String key, long since, String missing) {}
