package io.countersign.protocol.thresholdrsa;

/**
 * Builds the exact bytes that a device signs with its identity key during an attempt. Distinct
 * labels separate votes, partial signatures and hops. The caller signs and verifies them.
 */
public final class SignedOctets {
  private SignedOctets() {}

  /** Encodes a vote: {@code Enc("countersign/vote", H, device)}. */
  public static Octets vote(HeaderHash header, int device) {
    return new Enc().text("countersign/vote").octets(header.octets()).number(device).toOctets();
  }

  /** Encodes a partial signature: {@code Enc("countersign/partial", H, device, y)}. */
  public static Octets partial(PublicRecord record, HeaderHash header, PartialSignature partial) {
    return new Enc()
        .text("countersign/partial")
        .octets(header.octets())
        .number(partial.device())
        .octets(partial.encode(record))
        .toOctets();
  }

  /**
   * Encodes a hop: {@code Enc("countersign/hop", H, position, device, y_in, y, c, z)}. Without a
   * proof, c and z are empty.
   */
  public static Octets hop(PublicRecord record, HeaderHash header, Hop hop) {
    Octets challenge = hop.proof().map(p -> p.encodedChallenge()).orElse(Octets.EMPTY);
    Octets response =
        hop.proof().map(p -> p.encodedResponse(record.shareBits())).orElse(Octets.EMPTY);
    return new Enc()
        .text("countersign/hop")
        .octets(header.octets())
        .number(hop.position())
        .number(hop.device())
        .octets(record.encodeElement(hop.yIn()))
        .octets(record.encodeElement(hop.y()))
        .octets(challenge)
        .octets(response)
        .toOctets();
  }
}
