package io.countersign.coordinator;

import org.jspecify.annotations.NullMarked;

/**
 * The metadata of an access token, without its secret.
 *
 * @param name unique among its requester's tokens
 * @param requester the requester that it authenticates
 * @param certificate SHA-256, in hex, of the TLS certificate that created it; the token is valid
 *     only while that certificate is
 * @param may {@link #READ} or {@link #SUBMIT}
 * @param made creation time in seconds since 1970
 * @param until expiry in seconds since 1970
 */
@NullMarked
public record TokenView(
    String name, String requester, String certificate, String may, long made, long until) {
  /** Scope that can read whatever the requester can. */
  public static final String READ = "read";

  /** Scope that can also submit requests, each still signed by the requester. */
  public static final String SUBMIT = "submit";
}
