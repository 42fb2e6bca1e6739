package io.countersign.protocol.engine;

import java.util.function.UnaryOperator;

/**
 * An agreement key whose private half stays on a card. Secrets: the card returns each ECDH secret
 * on the heap, where it is wiped after use.
 */
final class CardAgreementKey extends AgreementKey {
  private final UnaryOperator<byte[]> ecdh;

  CardAgreementKey(byte[] spki, UnaryOperator<byte[]> ecdh) {
    super(IdentityPublicKey.fromSpki(spki));
    this.ecdh = ecdh;
  }

  @Override
  public AgreementKey ephemeral() {
    return HeapAgreementKey.generate();
  }

  @Override
  public DerivedKey secretWith(byte[] peer, byte[] salt, byte[] info) {
    return HeapAgreementKey.derived(salt, info, agree(peer));
  }

  @Override
  DerivedKey secretWith(byte[] peer, AgreementKey also, byte[] alsoPeer, byte[] salt, byte[] info) {
    throw mixed();
  }

  byte[] agree(byte[] peer) {
    point(peer);
    return ecdh.apply(peer);
  }

  /** Does nothing: the card's owner closes the card. */
  @Override
  public void close() {}
}
