package io.countersign.admin.internal.backup.custodians;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.backup.verifying.Proof;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardAgreement;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;

/**
 * The file that asks people to help with a {@link Proof}, a test decryption of backups. Their cards
 * answer with pieces of the backups' keys. A backup may hold a key share that cards have locked;
 * the answer then also has this card's contribution to unlocking it.
 *
 * @param proof the request for the pieces of the backups' keys
 * @param locks the locks inside the backups; empty until those are decrypted
 */
public record ProofRequest(int v, PieceExchange.Request proof, List<Lock> locks)
    implements CustodianRequest {
  public static final int VERSION = 1;

  /**
   * The part of a lock file that a device also shows to cards. It holds no share of a ring's key.
   */
  public record Lock(UnlockGroup group, long counter, Capsule capsule) {
    public static Lock of(LockFile file) {
      return new Lock(file.group(), file.counter(), file.capsule());
    }

    public UnlockOffer offer(PieceExchange.Request request) {
      return OffersAtCard.ofBackup(group, counter, capsule, Octets.ofHex(request.recipient()));
    }
  }

  public ProofRequest {
    if (!proof.recipient().matches("[0-9a-f]{182}")) {
      throw new EvidenceException("release", "its recipient is not a P-256 key");
    }
    List<BackupHeader> headers = proof.headers();
    for (Lock lock : locks) {
      // A card's part decrypts only under the true ring, device and key, so these names cannot lie.
      UnlockGroup group = lock.group();
      if (!Name.isValid(group.key())
          || headers.stream()
              .noneMatch(one ->
                  one.party().equals(group.device())
                      && one.fingerprint().equals(group.ring().hex()))) {
        throw new EvidenceException("release", "it has a lock of none of its backups");
      }
    }
  }

  @Override
  public List<BackupHeader> headers() {
    return proof.headers();
  }

  @Override
  public String words() {
    return PieceExchange.wordsOf(this);
  }

  @Override
  public String asker() {
    return "the person who proves the backup";
  }

  @Override
  public List<String> consequences() {
    List<String> lines = new ArrayList<>();
    for (Lock lock : locks) {
      lines.add(
          "This unlocks the share of key %s of %s."
              .formatted(lock.group().key(), lock.group().device()));
    }
    lines.add(
        "The machine that asks sees all of that, and no log records it. One person who proves enough devices could sign alone, so do not help anybody with that many.");
    return lines;
  }

  @Override
  public List<byte[]> open(ApproverCard card) {
    if (locks.isEmpty()) {
      return proof.open(card);
    }
    List<byte[]> pieces = new ArrayList<>(CustodianCards.piecesOf(card, headers()));
    unlock(card).forEach(answer -> pieces.add(Json.write(answer)));
    if (pieces.isEmpty()) {
      throw new AdminException(
          Reason.REFUSED,
          "this card of %s has no part in these backups or their locks: use the card that you had when they were made"
              .formatted(card.name()));
    }
    return pieces;
  }

  /** Returns a card's answers to the locks in which it has a part. */
  public List<UnlockAnswer> unlock(ApproverCard card) {
    return CardAgreement.of(card).stream()
        .flatMap(key ->
            locks.stream()
                .map(lock -> lock.offer(proof))
                .filter(offer -> offer.asks(card.name(), key))
                .map(offer -> OffersAtCard.answer(offer, offer.id(), card.name(), key)))
        .toList();
  }

  @Override
  public PieceExchange.Answer answer(List<byte[]> pieces) {
    return proof.answer(pieces);
  }
}
