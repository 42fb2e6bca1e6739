package io.countersign.protocol.thresholdrsa;

import java.util.List;

/**
 * The parameters of one signing attempt. A header is unverified until {@link
 * PublicRecord#checkHeader} passes and the device has derived the same session id and salt.
 *
 * @param keyId the id of the key's public data
 * @param epoch the key's epoch
 * @param sessionId see {@link SessionId#derive}
 * @param alg the signature algorithm
 * @param dochash hash of the document with the algorithm's hash function
 * @param salt from {@link DerivedSalt} for PSS; empty for PKCS#1 v1.5
 * @param mode serial or parallel
 * @param row the row of the perfect hash family, from 0
 * @param signers device indices, strictly ascending
 */
public record SessionHeader(
    KeyId keyId,
    int epoch,
    SessionId sessionId,
    SignatureAlgorithm alg,
    Octets dochash,
    Octets salt,
    SigningMode mode,
    int row,
    List<Integer> signers) {

  /** Copies the list. */
  public SessionHeader {
    signers = List.copyOf(signers);
  }

  /** Returns the header hash H. */
  public HeaderHash hash() {
    return new HeaderHash(
        new Enc()
            .text("trsa1/hdr")
            .octets(keyId.octets())
            .number(epoch)
            .octets(sessionId.octets())
            .text(alg.label())
            .octets(dochash)
            .octets(salt)
            .text(mode.label())
            .number(row)
            .nested(signersEncoding(signers))
            .sha256());
  }

  static Enc signersEncoding(List<Integer> signers) {
    Enc enc = new Enc();
    signers.forEach(enc::number);
    return enc;
  }
}
