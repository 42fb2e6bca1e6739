package io.countersign.device.internal.reshare;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.SubShareChannel;
import io.countersign.protocol.engine.SubShareKey;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deliver;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A target's state in one run: its encryption key and the sub-shares received so far. It is never
 * stored, so no copy of the disk can decrypt the run's messages.
 *
 * <p>Secrets: the key and the sub-shares, inside the engine; erased by {@link #close}. Not
 * thread-safe.
 */
final class Inbox implements AutoCloseable {
  private final int epoch;
  private final SubShareKey key;
  private final SignedKey offer;
  private final SecretArithmetic engine;
  private final Map<String, Part> parts = new TreeMap<>();

  /** The hash of the only header that is accepted; empty before the first signed delivery. */
  private Octets bound = Octets.EMPTY;

  private record Part(SignedDealing dealing, SecretList subShares) {}

  /** Takes ownership of the key. */
  Inbox(int epoch, SubShareKey key, SignedKey offer, SecretArithmetic engine) {
    this.epoch = epoch;
    this.key = key;
    this.offer = offer;
    this.engine = engine;
  }

  int epoch() {
    return epoch;
  }

  SignedKey offer() {
    return offer;
  }

  /** Returns true if the run encrypts to this key, and no other header has been accepted. */
  boolean serves(Run run) {
    return run.header().epoch() == epoch
        && run.targetsHeader().keys().contains(offer)
        && (bound.length() == 0 || bound.equals(run.hash()));
  }

  /**
   * Decrypts, verifies and keeps one source's sub-shares.
   *
   * @return the opening for a complaint if they are wrong
   * @throws CheckFailed if the dealing is not signed, or fails the public check
   */
  Optional<Octets> take(Run run, Deliver delivery) {
    SignedDealing dealing = delivery.dealing();
    run.requireSigned(dealing, offer.device(), delivery.ciphertext());
    bound = run.hash();
    Part known = parts.get(dealing.source());
    if (known != null) {
      if (!known.dealing().statement(bound).equals(dealing.statement(bound))) {
        throw new RefusalException(
            Code.BAD_CONTRIBUTION,
            "reshare:twice",
            dealing.source() + " signed two dealings for one run");
      }
      return Optional.empty();
    }
    SubShareChannel channel = run.channel(run.checked(dealing), offer.device(), engine);
    try {
      parts.put(dealing.source(), new Part(dealing, channel.open(key, delivery.ciphertext())));
      return Optional.empty();
    } catch (CheckFailed wrong) {
      if (wrong.culprit().isEmpty()) {
        throw wrong;
      }
      return Optional.of(channel.complain(key, delivery.ciphertext()));
    }
  }

  /** Returns the sources whose sub-shares are here. */
  List<String> sources() {
    return List.copyOf(parts.keySet());
  }

  boolean isComplete(Run run) {
    return parts.size() == run.header().sources().size();
  }

  /** Returns the checked public data of the new sharing. The inbox must be complete. */
  PublicRecord sharing(Run run) {
    return run.sharing(parts.values().stream().map(Part::dealing).toList());
  }

  /** Returns the verified new share, which the caller closes. */
  SecretList share(Run run, PublicRecord sharing) {
    return new Resharing(run.plan(), engine)
        .share(
            sharing,
            run.order().indexOf(offer.device()).orElseThrow(),
            parts.values().stream().map(Part::subShares).toList());
  }

  @Override
  public void close() {
    key.close();
    parts.values().forEach(part -> part.subShares().close());
  }

  @Override
  public String toString() {
    return "Inbox[epoch " + epoch + ", redacted]";
  }
}
