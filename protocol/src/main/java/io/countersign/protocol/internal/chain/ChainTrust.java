package io.countersign.protocol.internal.chain;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.x509.Certificate;

/**
 * Decides whether a ring's approvers stand behind a chain, and whether it may replace another. The
 * coordinator applies this to the chain that it stores, and each client to the last that it saw.
 * The caller has checked that each certificate is issued by the next.
 *
 * <p>A {@link ChainApproval} covers the end of a chain, from its signer's certificate up. A
 * subordinate in the same ring needs no approval of its own: it stores its parent's, which covers
 * the upper certificates.
 *
 * @param authorities the ring's CA keys
 */
public record ChainTrust(List<PublicKey> authorities) {
  public ChainTrust {
    authorities = List.copyOf(authorities);
  }

  /** Includes deleted keys, whose subordinates remain. */
  public static ChainTrust of(Ring ring) {
    return new ChainTrust(
        ring.keys().stream()
            .filter(ChainApproval::isAuthority)
            .<PublicKey>map(Ring.KeySet::verificationKey)
            .toList());
  }

  /** Returns the topmost certificate that is neither approved nor signed by a CA of the ring. */
  public Optional<Octets> unapproved(KeyChain chain) {
    return chain.certificates().subList(0, approvedFrom(chain)).stream()
        .filter(certificate -> signer(certificate).isEmpty())
        .reduce((lower, upper) -> upper);
  }

  /** Returns true if the chain's own key has approved all of it. */
  public boolean isImported(KeyChain chain) {
    return approvedFrom(chain) == 0;
  }

  /** Returns the date of the chain's approval, or -1 if it has none. */
  public long approvedAt(KeyChain chain) {
    return approval(chain).map(ChainApproval::issued).orElse(-1L);
  }

  /**
   * Returns what replaces a chain, or empty if the next one may not. It may if it has a newer
   * approval, and otherwise only as a renewal, which keeps the present approval.
   */
  public Optional<KeyChain> successor(KeyChain present, KeyChain next) {
    List<Octets> before = present.certificates();
    List<Octets> after = next.certificates();
    if (approvedAt(next) <= approvedAt(present)) {
      return renews(before, after)
          ? Optional.of(new KeyChain(after, present.approval()))
          : Optional.empty();
    }
    // Below the approved part, the same CAs of the ring must lead up to the key that approved.
    int below = approvedFrom(next);
    return below <= before.size() && renews(before.subList(0, below), after.subList(0, below))
        ? Optional.of(next)
        : Optional.empty();
  }

  /** Returns the index at which the approved part begins, or the chain's length. */
  private int approvedFrom(KeyChain chain) {
    return chain.certificates().size() - approval(chain).map(one -> one.chain().size()).orElse(0);
  }

  private Optional<ChainApproval> approval(KeyChain chain) {
    List<Octets> all = chain.certificates();
    return chain
        .approval()
        .flatMap(text -> verified(text, authorities))
        .filter(one -> one.chain().size() <= all.size())
        .filter(
            one -> renews(one.chain(), all.subList(all.size() - one.chain().size(), all.size())));
  }

  private boolean renews(List<Octets> before, List<Octets> after) {
    return before.size() == after.size()
        && IntStream.range(0, before.size()).allMatch(i -> renews(before.get(i), after.get(i)));
  }

  /**
   * Returns true for the same certificate, or a later one that the same CA of the ring gave the
   * same name and key. Either date may show that it is later, because issuers backdate by different
   * amounts, and a renewal may be for a shorter time.
   */
  private boolean renews(Octets before, Octets after) {
    if (before.equals(after)) {
      return true;
    }
    Optional<PublicKey> signer = signer(after);
    if (signer.isEmpty() || !signer.equals(signer(before))) {
      return false;
    }
    X509Certificate old = KeyChain.read(before);
    X509Certificate renewed = KeyChain.read(after);
    return renewed.getSubjectX500Principal().equals(old.getSubjectX500Principal())
        && Octets.of(renewed.getPublicKey().getEncoded())
            .equals(Octets.of(old.getPublicKey().getEncoded()))
        && (!renewed.getNotBefore().toInstant().isBefore(old.getNotBefore().toInstant())
            || renewed.getNotAfter().toInstant().isAfter(old.getNotAfter().toInstant()));
  }

  /** Returns the CA of the ring that signed a certificate, if its unsigned parts are as made. */
  private Optional<PublicKey> signer(Octets der) {
    try {
      Certificate whole = Certificate.getInstance(der.toByteArray());
      boolean plain =
          whole.getSignatureAlgorithm().equals(whole.getTBSCertificate().getSignature())
              && whole.getSignature().getPadBits() == 0
              && Octets.of(whole.getEncoded(ASN1Encoding.DL)).equals(der);
      return plain
          ? authorities.stream().filter(SignedDer.of(der)::isBy).findAny()
          : Optional.empty();
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
      return Optional.empty();
    }
  }

  /** Returns the approval in a compact JWS, if one of the keys signed it for its own chain. */
  private static Optional<ChainApproval> verified(String text, List<PublicKey> keys) {
    try {
      Jws jws = Jws.parse(text, ChainApproval.TYPE, Jws.MAX_CHARS);
      for (PublicKey key : keys) {
        if (ChainApproval.serial(key).equals(jws.keyId())) {
          SignatureAlgorithm algorithm = ChainApproval.algorithm(key);
          jws.verify(
              KeyType.joseName(algorithm),
              jws.keyId(),
              (input, signature) ->
                  MessageVerifier.verify(key, algorithm, Octets.of(input), Octets.of(signature)),
              KeyChain.CHECK);
          return Optional.of(ChainApproval.payload(jws))
              .filter(one -> new KeyChain(one.chain()).isFor(key));
        }
      }
      return Optional.empty();
    } catch (EvidenceException invalid) {
      return Optional.empty();
    }
  }
}
