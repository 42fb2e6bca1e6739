package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The public part of one source's dealing. Its signature also covers every ciphertext, so that a
 * wrong sub-share proves who sent it.
 *
 * @param body the remainders and commitments
 * @param ciphertexts the SHA-256 of each target's ciphertext, in the order of the header's keys
 */
public record SignedDealing(
    String source, Octets body, List<Octets> ciphertexts, Octets signature) {
  public SignedDealing {
    ciphertexts = List.copyOf(ciphertexts);
  }

  /**
   * Signs a dealing.
   *
   * @param run HR, the hash of the header
   * @param ciphertexts the ciphertexts themselves
   */
  public static SignedDealing sign(
      Octets run,
      String source,
      Octets body,
      List<Octets> ciphertexts,
      UnaryOperator<Octets> identity) {
    List<Octets> hashes = ciphertexts.stream().map(Octets::sha256).toList();
    Octets statement = new SignedDealing(source, body, hashes, Octets.EMPTY).statement(run);
    return new SignedDealing(source, body, hashes, identity.apply(statement));
  }

  /** Returns the signed bytes. */
  public Octets statement(Octets run) {
    Enc hashes = new Enc();
    ciphertexts.forEach(hashes::octets);
    return new Enc()
        .text("countersign/reshare-dealing")
        .octets(run)
        .text(source)
        .octets(body.sha256())
        .nested(hashes)
        .toOctets();
  }
}
