package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.NameText;
import io.countersign.client.internal.CheckCodes;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@link ChainTrust} to the chain that the coordinator keeps for a key. The first chain
 * that a client sees passes even without an approval, because earlier releases stored none.
 */
record StoredChain(CaRing ring, CaKey key) {
  /** Returns the chain that this client last accepted. */
  Optional<KeyChain> last() {
    return ring.memory().last(key.publicKey());
  }

  /** Returns certificates that end with this CA's chain, paired with that chain's approval. */
  KeyChain withApproval(List<X509Certificate> certificates) {
    return new KeyChain(encoded(certificates), last().flatMap(KeyChain::approval));
  }

  static List<Octets> encoded(List<X509Certificate> certificates) {
    return certificates.stream().map(Der::of).map(Octets::of).toList();
  }

  /**
   * Remembers a chain if it may follow the last one, and otherwise returns false.
   *
   * @param last as read before the chain was fetched, since another process may see a newer one
   */
  boolean accept(Optional<KeyChain> last, KeyChain chain) {
    Optional<KeyChain> next =
        last.isEmpty() ? Optional.of(chain) : ring.trust().successor(last.get(), chain);
    if (!next.equals(last)) {
      next.ifPresent(one -> ring.memory().keep(key.publicKey(), one));
    }
    return next.isPresent();
  }

  /** Refuses a new root for a key whose chain only this client still knows. */
  void requireNeverSeen() {
    if (last().isPresent()) {
      throw new IllegalArgumentException(
          "key %1$s has been a CA, and a new root would not cover what it has issued: run 'countersign ca import --key %1$s CHAIN' with its published chain. To start a new CA all the same, %2$s"
              .formatted(key.name(), ring.memory().howToForget(key.publicKey())));
    }
  }

  ClientException swapped() {
    return new ClientException(
        "bad-signature",
        200,
        "the coordinator has another chain for key %1$s than this client last saw, and no newer approval for it: check its audit log and storage, and run 'countersign ca import --key %1$s' with the right chain. If the coordinator's is right, %2$s"
            .formatted(key.name(), ring.memory().howToForget(key.publicKey())));
  }

  /**
   * @throws ClientException for which {@link #needsApproval} holds, if the coordinator wants one
   */
  void store(KeyChain chain) throws InterruptedException {
    ring.post("/v1/keys/" + key.name() + "/chain", chain.body());
    var _ = accept(last(), chain);
  }

  static boolean needsApproval(ClientException refusal) {
    return CheckCodes.of(refusal).equals("ca:unapproved");
  }

  /** Returns a warning if nobody has approved certificates that end with this CA's chain. */
  Optional<String> warning(List<X509Certificate> certificates) {
    return ring.trust()
        .unapproved(withApproval(certificates))
        .map(top ->
            "warning: nobody has approved this chain, so only the coordinator vouches for the certificate of '%s' (SHA-256 %s): compare it with its issuer's copy, and run 'countersign ca import --key %s'"
                .formatted(
                    NameText.shown(Issuer.subject(KeyChain.read(top))),
                    top.sha256().hex(),
                    key.name()));
  }
}
