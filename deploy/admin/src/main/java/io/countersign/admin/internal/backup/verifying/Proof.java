package io.countersign.admin.internal.backup.verifying;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.content.ShareCheck;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.custodians.ProofRequest;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.Chunks;
import io.countersign.admin.internal.backup.format.KeyPieces;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tests for {@code backup verify} that backups decrypt and hold valid shares, when their custodians
 * are elsewhere. Each custodian answers a {@link ProofRequest} with their piece of a backup's key.
 * Shares that approvers' cards lock take a second exchange, because the locks are inside the
 * encrypted content. It decrypts in memory, and needs no node.
 *
 * @param answers the files with which people answered the requests
 */
public record Proof(
    Path home,
    String ring,
    BackupTrust trust,
    CustodianCards cards,
    List<Path> answers,
    Listener listener) {

  /** The state in which a step of a proof ends. */
  public sealed interface Result {}

  /** The request that people must answer, and one line for each file or lock that waits. */
  public record Waiting(ProofRequest request, List<String> needs) implements Result {}

  /** The backups, all of whose shares were checked. */
  public record Proved(List<VerifiedBackup> backups) implements Result {}

  private record Locked(
      BackupFile backup, ShareCheck check, Ring.KeySet key, LockFile file, UnlockOffer offer) {}

  /** Goes as far as the cards and answers allow. A finished proof makes the answers worthless. */
  public Result of(List<Path> paths) throws IOException, InterruptedException {
    List<BackupFile> files = BackupFile.read(paths);
    Ring known = VerifiedBackup.requireCurrent(home, ring, trust, files, listener);
    RingFolder folder = RingFolder.of(home, ring);
    SeenShares seen = new SeenShares(folder, known);
    seen.requireApart(files);
    PieceExchange exchange =
        new PieceExchange(PieceExchange.workspace(RingHome.requireOwn(home), ring), "proof.key");
    Map<BackupFile, KeyPieces> pieces = new LinkedHashMap<>();
    files.forEach(file -> pieces.put(file, new KeyPieces(file.header())));
    List<UnlockAnswer> unlocks = new ArrayList<>();
    for (Path answer : answers) {
      unlocks.addAll(take(answer, exchange, pieces.values()));
    }
    PieceExchange.Request request = exchange.request(files);
    for (byte[] piece : fromCards(card -> CustodianCards.piecesOf(card, request.headers()))) {
      pieces.values().forEach(some -> some.add(piece));
    }
    List<String> needs =
        pieces.entrySet().stream()
            .filter(one -> one.getValue().lacking() > 0)
            .map(one ->
                need(
                    one.getKey().header().party(),
                    one.getValue().lacking(),
                    one.getValue().absent()))
            .toList();
    if (!needs.isEmpty()) {
      return new Waiting(new ProofRequest(ProofRequest.VERSION, request, List.of()), needs);
    }
    Map<BackupFile, ShareCheck> checks = new LinkedHashMap<>();
    try (AgreementKey recipient = exchange.recipient()) {
      List<Locked> locks = new ArrayList<>();
      for (Map.Entry<BackupFile, KeyPieces> one : pieces.entrySet()) {
        BackupFile file = one.getKey();
        ShareCheck check = new ShareCheck();
        checks.put(file, check);
        seen.add(file.header().party());
        file.open(one.getValue().key(), content -> Archive.read(content, check));
        locks.addAll(locks(known, file, check, request));
      }
      Optional<Waiting> waiting = unlock(locks, request, unlocks, recipient);
      if (waiting.isPresent()) {
        return waiting.get();
      }
      exchange.end();
      return new Proved(
          VerifiedBackup.conclude(
              folder, known, trust, files, checks, /* locksOpened= */ true, listener));
    } finally {
      checks.values().forEach(ShareCheck::forget);
    }
  }

  /** Adds an answer's pieces to their backups, and returns its answers to locks. */
  private static List<UnlockAnswer> take(
      Path answer, PieceExchange exchange, Collection<KeyPieces> backups) throws IOException {
    List<UnlockAnswer> unlocks = new ArrayList<>();
    boolean used = false;
    for (byte[] piece : exchange.open(answer)) {
      if (piece.length > Chunks.KEY_BYTES) {
        try {
          unlocks.add(Json.read("release", piece, UnlockAnswer.class));
        } catch (EvidenceException malformed) {
          throw PieceExchange.unusable(answer);
        }
      }
      for (KeyPieces backup : backups) {
        used |= backup.add(piece);
      }
    }
    if (!used && unlocks.isEmpty()) {
      throw PieceExchange.unusable(answer);
    }
    return unlocks;
  }

  private <T> List<T> fromCards(Function<ApproverCard, List<T>> use) {
    List<T> all = new ArrayList<>();
    for (Supplier<ApproverCard> locked : cards.cards()) {
      try (ApproverCard card = locked.get()) {
        all.addAll(use.apply(card));
      }
    }
    return all;
  }

  private List<Locked> locks(
      Ring known, BackupFile file, ShareCheck check, PieceExchange.Request request) {
    Custody.Copy copy = Copies.requireRestorable(known, file, trust.partial());
    List<Locked> locks = new ArrayList<>();
    for (Ring.KeySet key : CopyState.usableKeys(known, copy)) {
      try {
        check
            .lock(key)
            .ifPresent(lock ->
                locks.add(
                    new Locked(file, check, key, lock, ProofRequest.Lock.of(lock).offer(request))));
      } catch (EvidenceException e) {
        throw damagedLock(file, key);
      }
    }
    return locks;
  }

  /** Opens the locks that have enough answers, and returns a request unless all have. */
  private Optional<Waiting> unlock(
      List<Locked> locks,
      PieceExchange.Request pieces,
      List<UnlockAnswer> received,
      AgreementKey recipient) {
    if (locks.isEmpty()) {
      return Optional.empty();
    }
    ProofRequest request =
        new ProofRequest(
            ProofRequest.VERSION,
            pieces,
            locks.stream().map(lock -> ProofRequest.Lock.of(lock.file())).toList());
    List<UnlockAnswer> all = new ArrayList<>(received);
    all.addAll(fromCards(request::unlock));
    List<String> needs = new ArrayList<>();
    for (Locked lock : locks) {
      Map<String, UnlockAnswer> given = verified(lock.offer(), all, recipient);
      Keepers keepers = lock.offer().keepers();
      if (given.size() >= keepers.need()) {
        open(lock, given.values(), recipient);
      } else {
        needs.add(
            need(
                "%s opens, and its lock of key %s"
                    .formatted(lock.backup().header().party(), lock.key().name()),
                keepers.need() - given.size(),
                keepers.names().stream().filter(name -> !given.containsKey(name)).toList()));
      }
    }
    return needs.isEmpty() ? Optional.empty() : Optional.of(new Waiting(request, needs));
  }

  private static Map<String, UnlockAnswer> verified(
      UnlockOffer offer, List<UnlockAnswer> all, AgreementKey recipient) {
    Map<String, UnlockAnswer> given = new TreeMap<>();
    for (UnlockAnswer answer : all) {
      if (answer.offer().equals(offer.id())) {
        try {
          offer.verify(offer.id(), answer, recipient);
        } catch (CheckFailed e) {
          throw new AdminException(
              Reason.INTEGRITY,
              "the answer of %s to a lock is wrong (%s): have them release their piece again"
                  .formatted(Name.printable(answer.agent()), e.check()));
        }
        given.put(answer.agent(), answer);
      }
    }
    return given;
  }

  private static void open(Locked lock, Collection<UnlockAnswer> given, AgreementKey recipient) {
    UnlockOffer offer = lock.offer();
    try (AgreementKey key = lock.file().open(offer.root(offer.id(), given, recipient))) {
      lock.check().addUnlocked(lock.key(), lock.file().open(key, name -> true).values());
    } catch (CheckFailed e) {
      throw damagedLock(lock.backup(), lock.key());
    }
  }

  private static AdminException damagedLock(BackupFile file, Ring.KeySet key) {
    return new AdminException(
        Reason.INTEGRITY,
        "the lock of key %s in %s is damaged, and was so on the device: see 'countersign status', and make a new backup"
            .formatted(key.name(), file.path()));
  }

  private static String need(String subject, int count, List<String> names) {
    return "%s needs %d of %s".formatted(subject, count, String.join(", ", names));
  }
}
