package io.countersign.agent.internal.delegation;

import io.countersign.agent.internal.delegation.DelegationCalls.KeyWanted;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Wraps and opens copies. A key-encrypting key serves one use, and is split into {@link Pieces} if
 * several delegates must act. What a card supplies travels under a one-time key that is erased with
 * it, so neither a recorded call nor the idle node's memory opens a copy. Not thread-safe.
 */
final class Copies {
  private static final int KEK_BYTES = 32;

  private final String node;
  private final SecureRandom random = new SecureRandom();

  /** The one-time keys of open questions, by copy and person. */
  private final Map<String, Map<String, AgreementKey>> recipients = new HashMap<>();

  private final Map<String, Pieces> pieces = new HashMap<>();

  Copies(String node) {
    this.node = node;
  }

  /**
   * Wraps a key under a fresh key-encrypting key, which only as many of these people's cards as the
   * copy needs can decrypt.
   *
   * @param waiting the delegates whose statements are to keep counting, each with an end in epoch
   *     seconds
   * @param store must succeed before the former pieces are given up
   */
  void wrap(
      Copy copy,
      ClearKey key,
      List<String> people,
      Map<String, Long> waiting,
      Ring ring,
      Consumer<Copy> store) {
    Octets context = DelegationCalls.context(ring, node, copy.id());
    boolean split = copy.need() > 1;
    Pieces next = new Pieces(copy.delegates());
    byte[] kek = fresh();
    byte[] common = fresh();
    Map<String, byte[]> parts = split ? next.split(kek, copy.need(), common) : Map.of();
    try {
      Map<String, SealedBox> boxes = new TreeMap<>();
      Map<String, Octets> digests = new TreeMap<>();
      for (String name : people) {
        byte[] secret = split ? Objects.requireNonNull(parts.get(name)) : kek;
        Enrolment card = Enrolment.verified(ring.policy().person(name).orElseThrow().enrolment());
        boxes.put(name, SealedBox.seal(Octets.ofHex(card.agreementKey()), context, secret));
        if (split) {
          digests.put(name, digest(secret));
          Optional.ofNullable(waiting.get(name)).ifPresent(until -> next.keep(name, secret, until));
        }
      }
      store.accept(
          copy.with(new Copy.Wrapping(key.wrap(kek, context.toByteArray()), boxes, digests)));
      forget(copy);
      if (split) {
        pieces.put(copy.id(), next);
      }
    } finally {
      parts.values().forEach(Copies::wipe);
      wipe(common);
      wipe(kek);
    }
  }

  /** Returns the question that makes a person's card supply what is in their box. */
  KeyWanted ask(Copy copy, String person) {
    SealedBox box = copy.key().boxes().get(person);
    if (box == null) {
      throw DelegationClient.notShared(person, copy.principal());
    }
    AgreementKey recipient = questions(copy).computeIfAbsent(person, name -> AgreementKey.fresh());
    return new KeyWanted(box, Octets.of(recipient.spki()));
  }

  /**
   * Opens a copy that is not split.
   *
   * @return the key, which the caller closes; empty unless this answers the person's open question
   */
  Optional<ClearKey> open(Copy copy, String person, SealedBox answer, Ring ring) {
    Optional<ClearKey> key =
        read(copy, person, answer, ring).flatMap(kek -> unwrap(copy, kek, ring));
    // Anyone can send a wrong key, which must not cancel a delegate's open question.
    key.ifPresent(opened -> close(copy, person));
    return key;
  }

  /**
   * Takes a delegate's part of a split copy, and keeps its piece.
   *
   * @param until epoch seconds
   * @return the part, which the caller wipes; empty unless this answers the person's open question
   */
  Optional<byte[]> take(Copy copy, String person, SealedBox answer, long until, Ring ring) {
    Optional<byte[]> part = read(copy, person, answer, ring);
    Octets expected = copy.key().digests().getOrDefault(person, Octets.EMPTY);
    if (part.isEmpty() || !digest(part.get()).equals(expected)) {
      part.ifPresent(Copies::wipe);
      return Optional.empty();
    }
    close(copy, person);
    piecesOf(copy).keep(person, part.get(), until);
    return part;
  }

  boolean hasPiece(Copy copy, String person) {
    return piecesOf(copy).has(person);
  }

  /** Opens a split copy with the signers' pieces and a part. The caller closes the key. */
  Optional<ClearKey> combine(Copy copy, List<String> signers, byte[] part, Ring ring) {
    return piecesOf(copy).combine(signers, part).flatMap(kek -> unwrap(copy, kek, ring));
  }

  /** Erases a copy's open questions and waiting pieces. */
  void forget(Copy copy) {
    Optional.ofNullable(recipients.remove(copy.id()))
        .ifPresent(open -> open.values().forEach(AgreementKey::close));
    pieces.remove(copy.id());
  }

  void dropExpiredPieces(Instant now) {
    pieces.values().forEach(some -> some.dropExpired(now));
  }

  private Optional<byte[]> read(Copy copy, String person, SealedBox answer, Ring ring) {
    return Optional.ofNullable(questions(copy).get(person))
        .filter(recipient -> !answer.equals(DelegationCalls.NO_KEY))
        .flatMap(
            recipient -> answer.open(recipient, DelegationCalls.context(ring, node, copy.id())));
  }

  /** Wipes the key-encrypting key. */
  private Optional<ClearKey> unwrap(Copy copy, byte[] kek, Ring ring) {
    byte[] context = DelegationCalls.context(ring, node, copy.id()).toByteArray();
    try {
      return ClearKey.unwrap(copy.principal(), copy.key().wrapped(), kek, context);
    } finally {
      wipe(kek);
    }
  }

  private void close(Copy copy, String person) {
    Optional.ofNullable(questions(copy).remove(person)).ifPresent(AgreementKey::close);
  }

  private Map<String, AgreementKey> questions(Copy copy) {
    return recipients.computeIfAbsent(copy.id(), id -> new HashMap<>());
  }

  private Pieces piecesOf(Copy copy) {
    return pieces.computeIfAbsent(copy.id(), id -> new Pieces(copy.delegates()));
  }

  private byte[] fresh() {
    byte[] key = new byte[KEK_BYTES];
    random.nextBytes(key);
    return key;
  }

  /** Unlike {@link Octets#sha256}, it makes no copy that cannot be wiped. */
  private static Octets digest(byte[] secret) {
    try {
      return Octets.of(MessageDigest.getInstance("SHA-256").digest(secret));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  static void wipe(byte[] secret) {
    Arrays.fill(secret, (byte) 0);
  }
}
