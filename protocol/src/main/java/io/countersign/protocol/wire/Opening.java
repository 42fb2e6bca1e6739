package io.countersign.protocol.wire;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Objects;

/**
 * The session header of a channel: sender, recipient, configuration number and the sender's
 * ephemeral key. The sender signs it once and includes it in every envelope, so no handshake is
 * needed.
 *
 * @param v version, 2
 * @param from name of the sending party
 * @param to name of the receiving party
 * @param epoch sequence number of the sender's configuration record
 * @param channel identifies one incarnation of the sender and announces its {@link #formatVersion}
 *     and {@link #build}: up to 15 digits, '-', 16 hex digits
 * @param key SubjectPublicKeyInfo of the sender's ephemeral P-256 key
 * @param issued epoch milliseconds; the session covers messages issued from then until {@link
 *     EnvelopeSealer#KEY_LIFE} later
 */
public record Opening(
    int v, String from, String to, long epoch, String channel, Octets key, long issued) {
  public static final int VERSION = 2;

  /** Maximum encoded size, in bytes. */
  public static final int MAX_OCTETS = 512;

  /**
   * Parses an envelope's opening without verifying it. A relay may use it for routing, but must not
   * trust it.
   *
   * @throws WireException {@code envelope:form}
   */
  public static Opening claimedIn(SealedEnvelope sealed) {
    return Wire.decode("envelope:form", sealed.opening().toByteArray(), Opening.class);
  }

  /** Returns the latest configuration format version that the sender claims to read. */
  public int formatVersion() {
    return ChannelName.formatVersion(channel);
  }

  /** Returns the first 8 hex digits of the software hash that the sender claims, or nothing. */
  public String build() {
    return ChannelName.build(channel);
  }

  /**
   * Rejects null fields, which CBOR can encode in place of a string.
   *
   * @throws NullPointerException naming the field; {@link Wire} reports it as {@code envelope:form}
   */
  public Opening {
    Objects.requireNonNull(from, "from");
    Objects.requireNonNull(to, "to");
    Objects.requireNonNull(channel, "channel");
    Objects.requireNonNull(key, "key");
  }
}
