package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CapsuleOpening;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.Threshold;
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

  private static final String CHECK = "unlock:offer";
  private static final int VERSION = 1;

  /**
   * @param recipient SubjectPublicKeyInfo of a key that exists only in the device's memory
   */
  @ReadsUpTo(VERSION)
  private record Payload(
      int v, UnlockGroup group, long counter, Capsule capsule, Octets recipient) {}

  private final Jws jws;
  private final Octets id;
  private final Payload payload;
  private final PublicRecord record;
  private final SecretArithmetic engine;
  private final CapsuleOpening opening;

  private UnlockOffer(Jws jws, Payload payload, SecretArithmetic engine) {
    this.jws = jws;
    this.id = jws.payloadSha256();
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

  /**
   * Verifies that an offer is that of this ring's unrevoked device for this key, and verifies its
   * capsule.
   *
   * @throws EvidenceException {@code jws}, {@code unlock:offer}, {@code capsule:proof}
   */
  public static UnlockOffer verified(String text, Ring ring, String device, String key) {
    Ring.Party party =
        ring.party(device)
            .filter(found -> found.role() == Role.DEVICE && !found.revoked())
            .orElseThrow(() -> new EvidenceException(CHECK, "it is not from a device in force"));
    Jws jws = Jws.parse(text, TYPE, MAX_CHARS);
    jws.verify("ES256", party.serial(), party::verify, CHECK);
    Payload payload = Json.read(CHECK, jws.payload().toByteArray(), Payload.class);
    UnlockGroup group = payload.group();
    if (!group.ring().equals(ring.genesis())
        || !group.device().equals(device)
        || !group.key().equals(key)) {
      throw new EvidenceException(
          CHECK, "it is not the offer of %s for key %s of this ring".formatted(device, key));
    }
    Keepers keepers = group.keepers();
    try {
      keepers.names().forEach(name -> Name.require("agent", name));
      IdentityPublicKey unused = IdentityPublicKey.fromSpki(payload.recipient().toByteArray());
      if (keepers.obstacle().isPresent()
          || group.shares().size() != keepers.cards().size()
          || !keepers.threshold().equals(new Threshold(group.sharing().t(), group.sharing().n()))) {
        throw new EvidenceException(CHECK, "its cards do not match its sharing");
      }
      return new UnlockOffer(jws, payload, Engines.best());
    } catch (CheckFailed failed) {
      throw new EvidenceException(failed.check(), failed.detail());
    } catch (IllegalArgumentException malformed) {
      throw new EvidenceException(CHECK, String.valueOf(malformed.getMessage()));
    }
  }

  /** Returns the compact JWS. */
  public String text() {
    return jws.text();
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
   * Computes a card's answer. Call it only for a request that the card approves at this device.
   *
   * @param request id of that request; for a batch, the batch's
   * @throws EvidenceException {@code unlock:card} unless the offer {@link #asks} this card
   */
  public UnlockAnswer answer(Octets request, String agent, AgreementKey card) {
    byte[] context = context(request, agent);
    List<CapsuleOpening.Part> parts;
    try (DealtShare dealt = payload.group().open(record, agent, card);
        KeyShare share = dealt.load(engine)) {
      parts = opening.parts(share, Octets.of(context));
    } catch (CheckFailed failed) {
      throw new EvidenceException(CHECK, "the card's share does not match it: " + failed.check());
    }
    ByteBuffer plain = ByteBuffer.allocate(answerBytes());
    parts.forEach(part -> plain.put(part.y().asBuffer()).put(part.proof().asBuffer()));
    byte[] recipient = payload.recipient().toByteArray();
    try (AgreementKey fresh = card.ephemeral();
        SessionKey key = SessionKey.toRecipient(fresh, card, recipient, fresh.spki(), context)) {
      return new UnlockAnswer(
          agent, id, Octets.of(fresh.spki()), Octets.of(key.seal(1, context, plain.array())));
    } finally {
      Arrays.fill(plain.array(), (byte) 0);
    }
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
        .forEach(
            answer ->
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
            .orElseThrow(
                () ->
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

  private int answerBytes() {
    return record.phf().size() * (record.modulusOctets() + proofBytes());
  }

  /** The offer's id covers device, group, counter, capsule and recipient. */
  private byte[] context(Octets request, String agent) {
    return new Enc()
        .text("countersign/unlock-answer")
        .octets(request)
        .octets(id)
        .text(agent)
        .sha256()
        .toByteArray();
  }
}
