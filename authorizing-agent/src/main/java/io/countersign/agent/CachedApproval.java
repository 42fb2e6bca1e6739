package io.countersign.agent;

/**
 * An approval that is stored so that a repeated request gets the same bytes.
 *
 * @param approval the JWS exactly as the card signed it
 * @param expires the end of its validity, in seconds since 1970
 */
record CachedApproval(String approval, long expires) {}
