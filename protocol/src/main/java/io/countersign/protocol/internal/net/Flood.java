package io.countersign.protocol.internal.net;

/**
 * The coordinator's report that callers without credentials have exceeded their rate limit at its
 * API port, so that their connections are delayed.
 *
 * @param waiting the connections that wait now
 * @param busiest the address or IPv6 prefix that used most
 * @param proxied true if that address called through a proxy
 */
public record Flood(int waiting, String busiest, boolean proxied) {}
