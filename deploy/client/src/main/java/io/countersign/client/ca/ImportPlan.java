package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Has a key sign the {@link ChainApproval} of a chain, and stores both.
 *
 * @param rename true to allow another name than that of the present certificate
 */
record ImportPlan(CaRing ring, CaDatabase database, Issuer next, boolean rename, Clock clock)
    implements Plan<List<X509Certificate>> {

  @Override
  public Map<String, String> subject() {
    return Map.of("the command", "ca import", "the chain", digest());
  }

  /** Identifies the chain. */
  String digest() {
    return new KeyChain(certificates()).encode().sha256().hex();
  }

  /** Nobody is asked again for what they have approved, or for what the ring's own CAs signed. */
  @Override
  public Optional<List<X509Certificate>> finished() throws InterruptedException {
    Optional<KeyChain> present = present();
    Optional<X509Certificate> own = present.map(one -> KeyChain.read(one.certificates().get(0)));
    if (!rename
        && own.filter(one -> !Der.structure(one).getSubject().equals(next.name())).isPresent()) {
      throw new IllegalArgumentException(
          "key %s is the CA '%s', and its CRLs would not cover earlier certificates under a new name: have that name certified, or add --rename"
              .formatted(database.key().name(), Issuer.subject(own.get())));
    }
    KeyChain chain = database.chain().withApproval(next.chain());
    if (ring.trust().unapproved(chain).isPresent()
        || present.filter(one -> ring.trust().successor(one, chain).isEmpty()).isPresent()) {
      return Optional.empty();
    }
    try {
      database.chain().store(chain);
      return Optional.of(next.chain());
    } catch (ClientException e) {
      if (!StoredChain.needsApproval(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** An import is also the cure for a stored chain that is damaged or swapped. */
  private Optional<KeyChain> present() throws InterruptedException {
    try {
      var _ = database.findIssuer();
    } catch (ClientException e) {
      if (!rename && !e.code().equals("bad-signature")) {
        throw e;
      }
    }
    return database.chain().last();
  }

  private long lastApproved() throws InterruptedException {
    return present().map(ring.trust()::approvedAt).orElse(-1L);
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) throws InterruptedException {
    CaKey key = database.key();
    ChainApproval approval =
        ChainApproval.of(
            Math.max(clock.instant().getEpochSecond(), lastApproved() + 1), certificates());
    return List.of(
        Plan.item(
            key,
            ChainApproval.title(key.name()),
            Purposes.ADMIN,
            approval.unsigned(key.publicKey()).octets(),
            Map.of()));
  }

  @Override
  public Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    return ChainApproval.read(items.get(0).content()).issued() <= lastApproved()
        ? Optional.of("a later import has been stored")
        : Optional.empty();
  }

  @Override
  public List<X509Certificate> finish(
      List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException {
    ChainApproval approval = ChainApproval.read(items.get(0).content());
    String signed = approval.unsigned(database.key().publicKey()).with(signatures.get(0)).text();
    database.chain().store(new KeyChain(approval.chain(), Optional.of(signed)));
    return next.chain();
  }

  private List<Octets> certificates() {
    return StoredChain.encoded(next.chain());
  }
}
