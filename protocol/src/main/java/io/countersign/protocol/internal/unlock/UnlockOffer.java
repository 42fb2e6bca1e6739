package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CapsuleOpening;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A device's signed invitation to open the capsule that locks its share of one key. A card turns it
 * into an {@link UnlockAnswer} when it approves a request. Immutable; holds no secret.
 */
public final class UnlockOffer {
  public static final String TYPE = "countersign-unlock-offer+jws";

  /** Maximum length of an offer, in characters. */
  public static final int MAX_CHARS = 1024 * 1024;

  static final int VERSION = 1;

  /**
   * @param recipient SubjectPublicKeyInfo of a key that exists only in the device's memory
   */
  @ReadsUpTo(VERSION)
  record Payload(int v, UnlockGroup group, long counter, Capsule capsule, Octets recipient) {}

  private final String text;
  private final Octets id;
  final Payload payload;
  final PublicRecord record;
  final SecretArithmetic engine;
  final CapsuleOpening opening;

  UnlockOffer(Jws jws, Payload payload, SecretArithmetic engine) {
    this(jws.text(), jws.payloadSha256(), payload, engine);
  }

  UnlockOffer(String text, Octets id, Payload payload, SecretArithmetic engine) {
    this.text = text;
    this.id = id;
    this.payload = payload;
    this.engine = engine;
    this.record = payload.group().sharing().toRecord();
    record.checkSizes();
    Octets label = payload.group().label(payload.counter());
    this.opening = new CapsuleOpening(record, payload.capsule(), label, engine);
  }

  /** Signs an offer with the device's identity key. */
  public static UnlockOffer sign(
      UnlockGroup group,
      long counter,
      Capsule capsule,
      AgreementKey recipient,
      IdentitySigner identity,
      SecretArithmetic engine) {
    Payload payload = new Payload(VERSION, group, counter, capsule, Octets.of(recipient.spki()));
    String serial = identity.publicKey().serial();
    return new UnlockOffer(
        Jws.sign("ES256", TYPE, serial, Json.write(payload), identity::sign), payload, engine);
  }

  /** Returns the compact JWS; empty for the lock in a backup. */
  public String text() {
    return text;
  }

  /** Returns the SHA-256 of the payload, which changes with every capsule and every start. */
  public Octets id() {
    return id;
  }

  public long counter() {
    return payload.counter();
  }

  /** Returns the cards that can answer. They follow the record only after the next unlock. */
  public Keepers keepers() {
    return payload.group().keepers();
  }

  /** Returns true if this card has a share of the group key. */
  public boolean asks(String agent, AgreementKey card) {
    return keepers().cards().contains(new Keepers.Keeper(agent, Octets.of(card.spki())));
  }

  /**
   * Verifies an answer with all its proofs.
   *
   * @param recipient the private key of this offer
   * @throws CheckFailed {@code unlock:answer} if that card did not make it for this request and
   *     offer; {@code partial:*} or {@code proof:*} if the card computed wrongly
   */
  public void verify(Octets request, UnlockAnswer answer, AgreementKey recipient) {
    List<CapsuleOpening.Part> rows = parts(request, answer, recipient);
    Octets context = Octets.of(context(request, answer.agent()));
    for (int row = 0; row < rows.size(); row++) {
      opening.verify(keepers().index(answer.agent()), row, context, rows.get(row));
    }
  }

  /**
   * Combines verified answers of distinct cards.
   *
   * @return the capsule's secret, which the caller wipes
   * @throws CheckFailed {@code capsule:root} if they are too few
   */
  public byte[] root(Octets request, Collection<UnlockAnswer> answers, AgreementKey recipient) {
    Map<Integer, List<CapsuleOpening.Part>> parts = new TreeMap<>();
    answers.stream()
        .limit(keepers().need())
        .forEach(answer ->
            parts.put(keepers().index(answer.agent()), parts(request, answer, recipient)));
    if (parts.size() < record.threshold().t()) {
      throw new CheckFailed("capsule:root", "need the answers of " + keepers().need() + " cards");
    }
    int row = record.phf().rowsSeparating(List.copyOf(parts.keySet())).get(0);
    return opening.root(parts.values().stream().map(rows -> rows.get(row)).toList());
  }

  /** Decrypts an answer, and returns its contributions by row. */
  private List<CapsuleOpening.Part> parts(
      Octets request, UnlockAnswer answer, AgreementKey recipient) {
    byte[] bytes =
        keepers().cards().stream()
            .filter(card -> card.name().equals(answer.agent()))
            .findFirst()
            .flatMap(card -> decrypt(request, answer, card, recipient))
            .filter(opened -> opened.length == answerBytes())
            .orElseThrow(() ->
                new CheckFailed("unlock:answer", "that card did not make it for this request"));
    ByteBuffer plain = ByteBuffer.wrap(bytes);
    List<CapsuleOpening.Part> rows = new ArrayList<>();
    while (plain.hasRemaining()) {
      rows.add(
          new CapsuleOpening.Part(take(plain, record.modulusOctets()), take(plain, proofBytes())));
    }
    Arrays.fill(bytes, (byte) 0);
    return rows;
  }

  private Optional<byte[]> decrypt(
      Octets request, UnlockAnswer answer, Keepers.Keeper card, AgreementKey recipient) {
    byte[] context = context(request, card.name());
    byte[] fresh = answer.ephemeral().toByteArray();
    try (SessionKey key =
        SessionKey.fromSender(recipient, fresh, card.agreement().toByteArray(), fresh, context)) {
      return key.open(1, context, answer.sealed().toByteArray());
    } catch (IllegalArgumentException notAPoint) {
      return Optional.empty();
    }
  }

  private static Octets take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return Octets.of(bytes);
  }

  private int proofBytes() {
    return ProofOfCorrectness.CHALLENGE_OCTETS
        + ProofOfCorrectness.responseOctets(record.shareBits());
  }

  int answerBytes() {
    return record.phf().size() * (record.modulusOctets() + proofBytes());
  }

  /** The offer's id covers device, group, counter, capsule and recipient. */
  byte[] context(Octets request, String agent) {
    return new Enc()
        .text("countersign/unlock-answer")
        .octets(request)
        .octets(id)
        .text(agent)
        .sha256()
        .toByteArray();
  }
}
