package io.countersign.device;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The FROST nonces of the attempts that a device has voted for, each with its message. They exist
 * only in this process's memory, so after a restart or on a restored disk an earlier vote can no
 * longer be answered.
 *
 * <p>Secrets: the nonces, inside the engine. Thread-safe.
 */
final class NonceBook implements AutoCloseable {
  private static final Duration LIFETIME = Duration.ofSeconds(30);

  /** The time for the other signers to receive a large CRL. */
  private static final Duration PER_MEBIBYTE = Duration.ofSeconds(4);

  /**
   * The most pairs of nonces. A restored memory snapshot answers twice for each, which allows a
   * forgery, and from 253 pairs on one without any search. So snapshots stay forbidden: this limit
   * is no safe margin.
   */
  static final int MAX_OPEN = 192;

  /**
   * Keeps slices from taking the last 64 pairs. A coordinator runs no more at once, so a third
   * means that the oldest was abandoned.
   */
  private static final int MAX_SLICES = 2;

  private static final long MAX_MESSAGE_BYTES = 24L << 20;
  private static final int MAX_ANSWERS = 256;
  private static final int RETRY_MILLIS = 200;

  private record Open(
      HeaderHash header,
      List<FrostNonces> nonces,
      List<Octets> messages,
      Duration end,
      Set<List<DeviceProtocol.Vote>> handedOut) {
    void erase() {
      nonces.forEach(FrostNonces::close);
    }
  }

  private record Answer(Map<Integer, Octets> commitments, Octets partial) {}

  private final SecretArithmetic engine;
  private final SecureRandom random;
  private final IdentitySigner identity;
  private final Supplier<Duration> monotonic;

  /** By request id: a later attempt ends the earlier one. */
  private final Map<Octets, Open> open = new LinkedHashMap<>();

  private final Map<HeaderHash, Answer> answers = new LinkedHashMap<>();
  private @Nullable SecretInteger secret;

  NonceBook(
      SecretArithmetic engine,
      SecureRandom random,
      IdentitySigner identity,
      Supplier<Duration> monotonic) {
    this.engine = engine;
    this.random = random;
    this.identity = identity;
    this.monotonic = monotonic;
  }

  /**
   * Draws a pair of nonces for each message of a new vote, and returns their commitments.
   *
   * @throws RefusalException {@code busy}; {@code share} without libsodium
   */
  synchronized Octets commit(Octets request, HeaderHash header, List<Octets> messages) {
    if (!Sodium.isUsable()) {
      throw new RefusalException(Refusal.Code.NOT_READY, "share", Sodium.MISSING);
    }
    expire();
    Optional.ofNullable(open.remove(request)).ifPresent(Open::erase);
    List<Open> slices = open.values().stream().filter(one -> one.nonces().size() > 1).toList();
    Predicate<Open> displaced =
        one ->
            messages.size() > 1
                && slices.size() >= MAX_SLICES
                && one.header().equals(slices.getFirst().header());
    List<Octets> all = new ArrayList<>(messages);
    open.values().stream().filter(displaced.negate()).forEach(one -> all.addAll(one.messages()));
    if (all.size() > MAX_OPEN || all.stream().mapToLong(Octets::length).sum() > MAX_MESSAGE_BYTES) {
      throw new RefusalException(
          Refusal.busy("too many Ed25519 attempts wait for their votes", RETRY_MILLIS));
    }
    erase(displaced);
    Duration end =
        monotonic
            .get()
            .plus(LIFETIME)
            .plus(PER_MEBIBYTE.multipliedBy(messages.getFirst().length() >> 20));
    List<FrostNonces> nonces = new ArrayList<>();
    open.put(request, new Open(header, nonces, messages, end, new HashSet<>()));
    while (nonces.size() < messages.size()) {
      nonces.add(FrostNonces.generate(engine, random, header, nonces.size(), secret()));
    }
    return Octets.join(nonces.stream().map(FrostNonces::commitment).toList());
  }

  /** Returns a value that only the identity key can compute, and that is never sent. */
  private SecretInteger secret() {
    if (secret == null) {
      byte[] bytes =
          identity.sign(new Enc().text("countersign/frost-nonce-secret").toOctets().toByteArray());
      secret = engine.load(bytes, bytes.length * Byte.SIZE);
      Arrays.fill(bytes, (byte) 0);
    }
    return secret;
  }

  /**
   * Ties unused nonces to the first votes that hand them out, which are the ones in the log.
   *
   * @throws RefusalException {@code attempt:nonce} for others
   */
  synchronized void bind(Octets request, HeaderHash header, List<DeviceProtocol.Vote> votes) {
    Open found = open.get(request);
    if (found != null && found.header().equals(header)) {
      if (!found.handedOut().isEmpty() && !found.handedOut().contains(votes)) {
        throw new RefusalException(
            Refusal.Code.ATTEMPT_USED,
            "attempt:nonce",
            "this attempt was released with other votes: plan a new one");
      }
      found.handedOut().add(votes);
    }
  }

  /**
   * Returns the attempt's only partial signature, or those of a slice. A repeat with the same
   * commitments gets the same bytes.
   *
   * @throws RefusalException {@code attempt:nonce}
   */
  Octets sign(
      Octets request,
      HeaderHash header,
      Map<Integer, Octets> commitments,
      PublicRecord record,
      KeyShare share) {
    Optional<Octets> repeated = answered(header, commitments);
    if (repeated.isPresent()) {
      return repeated.get();
    }
    Open taken = take(request, header);
    try {
      Octets partial =
          taken.nonces().size() == 1
              ? taken
                  .nonces()
                  .getFirst()
                  .sign(record, share, commitments, taken.messages().getFirst())
              : signEntries(taken, commitments, record, share);
      remember(header, new Answer(commitments, partial));
      return partial;
    } finally {
      taken.erase();
    }
  }

  private static Octets signEntries(
      Open slice, Map<Integer, Octets> commitments, PublicRecord record, KeyShare share) {
    List<Octets> partials = new ArrayList<>();
    for (int i = 0; i < slice.nonces().size(); i++) {
      partials.add(
          slice
              .nonces()
              .get(i)
              .signEntry(
                  record, share, Contributions.ofEntry(commitments, i), slice.messages().get(i)));
    }
    return Octets.join(partials);
  }

  private synchronized Optional<Octets> answered(
      HeaderHash header, Map<Integer, Octets> commitments) {
    return Optional.ofNullable(answers.get(header))
        .filter(answer -> answer.commitments().equals(commitments))
        .map(Answer::partial);
  }

  private synchronized Open take(Octets request, HeaderHash header) {
    expire();
    Open found = open.get(request);
    if (found == null || !found.header().equals(header)) {
      throw new RefusalException(
          Refusal.Code.ATTEMPT_USED,
          "attempt:nonce",
          "the nonces of this attempt were used, have expired or were lost in a restart: plan a new attempt");
    }
    open.remove(request);
    return found;
  }

  private synchronized void remember(HeaderHash header, Answer answer) {
    answers.put(header, answer);
    if (answers.size() > MAX_ANSWERS) {
      answers.remove(answers.keySet().iterator().next());
    }
  }

  /** Erases the nonces whose time is over. */
  synchronized void expire() {
    Duration now = monotonic.get();
    erase(one -> one.end().compareTo(now) < 0);
  }

  private void erase(Predicate<Open> which) {
    open.values().stream().filter(which).forEach(Open::erase);
    open.values().removeIf(which);
  }

  @Override
  public synchronized void close() {
    erase(one -> true);
    if (secret != null) {
      secret.close();
      secret = null;
    }
  }
}
