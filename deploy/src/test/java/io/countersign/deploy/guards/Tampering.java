package io.countersign.deploy.guards;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.SealedEnvelopeSerializer;
import java.util.Random;

/** Modifications of captured envelopes that need no key. */
final class Tampering {
  private final Random random;

  Tampering(Random random) {
    this.random = random;
  }

  /** Returns the envelope after a round trip through the wire format. */
  static SealedEnvelope crossed(SealedEnvelope sealed) {
    return SealedEnvelopeSerializer.read(new SealedEnvelopeSerializer().toBinary(sealed));
  }

  /** Returns the wire bytes with one bit flipped; they may no longer parse. */
  byte[] flipped(SealedEnvelope sealed) {
    byte[] octets = new SealedEnvelopeSerializer().toBinary(sealed);
    int bit = random.nextInt(8 * octets.length);
    octets[bit / 8] ^= (byte) (1 << bit % 8);
    return octets;
  }

  /** Combines one envelope's opening with another's message. */
  static SealedEnvelope spliced(SealedEnvelope opening, SealedEnvelope message) {
    return new SealedEnvelope(
        opening.opening(),
        opening.signature(),
        message.sequence(),
        message.issued(),
        message.expires(),
        message.sealed());
  }

  /** Returns the old ciphertext with a later sequence number and time. */
  SealedEnvelope renumbered(SealedEnvelope old, long now) {
    return new SealedEnvelope(
        old.opening(),
        old.signature(),
        old.sequence() + 1 + random.nextInt(1000),
        now,
        now + 60_000,
        old.sealed());
  }

  /** Returns a sender's opening with random bytes as the message. */
  SealedEnvelope noise(SealedEnvelope old, long now) {
    byte[] noise = new byte[16 + random.nextInt(200)];
    random.nextBytes(noise);
    return new SealedEnvelope(
        old.opening(), old.signature(), old.sequence() + 1, now, now + 60_000, Octets.of(noise));
  }
}
