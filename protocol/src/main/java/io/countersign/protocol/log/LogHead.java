package io.countersign.protocol.log;

/**
 * A log head (checkpoint): the position and hash of a log's last seal. With it, anyone can check
 * later that the log was not truncated or rewritten up to that point.
 *
 * @param n entry number of the seal
 * @param hash SHA-256 of the seal's line, 64 lower-case hex digits
 */
public record LogHead(long n, String hash) {}
