package io.countersign.device;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.rehearsal.ShareProof;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Proves shares in a rehearsal. It also decrypts the share's files, since a device that signs from
 * memory would otherwise learn of damage only at its next start. It answers one question at a time
 * and then rests, so that rehearsals take at most a third of one thread. Thread-safe.
 */
final class ShareRehearsal {
  private static final int REST_FACTOR = 2;

  private final DeviceSetup setup;
  private final ShareLocks locks;
  private final Executor thread;
  private final AtomicBoolean working = new AtomicBoolean();
  private volatile Optional<Duration> restUntil = Optional.empty();

  ShareRehearsal(DeviceSetup setup, ShareLocks locks, Executor thread) {
    this.setup = setup;
    this.locks = locks;
    this.thread = thread;
  }

  /** Gives exactly one reply. */
  void ask(Question question, Consumer<Answer> reply) {
    Duration start = NodeClock.monotonic(setup.clock());
    if (restUntil.filter(end -> start.compareTo(end) < 0).isPresent()
        || !working.compareAndSet(false, true)) {
      reply.accept(question.unproved(Answer.PENDING, ""));
      return;
    }
    thread.execute(() -> {
      Duration begun = NodeClock.monotonic(setup.clock());
      Answer answer = answer(question);
      Duration now = NodeClock.monotonic(setup.clock());
      restUntil = Optional.of(now.plus(now.minus(begun).multipliedBy(REST_FACTOR)));
      working.set(false);
      reply.accept(answer);
    });
  }

  private Answer answer(Question question) {
    Ring ring = setup.ring().snapshot();
    for (Ring.KeySet key : ring.keysOf(setup.name())) {
      for (PublicRecord record : key.families().values()) {
        if (question.wellFormed()
            && question.party().equals(setup.name())
            && record.keyId().octets().equals(question.keyId())) {
          return logged(key, new ShareProof(ring, record, question));
        }
      }
    }
    return question.unproved(
        Answer.FAILED, "its record gives it no such share, perhaps because of a resharing");
  }

  private Answer logged(Ring.KeySet key, ShareProof proof) {
    Question question = proof.question();
    try {
      Map<String, Object> fields = Map.of("key", key.name(), "keyId", question.keyId().hex());
      LogEntry entry = LogEntry.of("node-rehearsed", question.challenge().hex(), fields);
      setup.log().append(List.of(entry)).toCompletableFuture().join();
      if (setup.gate().isOpen()) {
        setup.shares().requireToken(); // Outside the vault's lock, for which disarming waits.
      }
      return setup.vault().using(() -> prove(key, proof));
    } catch (IOException | RuntimeException e) {
      return question.unproved(Answer.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private Answer prove(Ring.KeySet key, ShareProof proof) {
    Question question = proof.question();
    Optional<Refusal> shut = setup.gate().refusal(setup.name());
    if (shut.isPresent()) {
      return question.unproved(Answer.FAILED, shut.get().detail());
    }
    Function<KeyShare, Answer> work =
        share -> proof.answer(share, setup.vault().engine(), setup.identity()::sign);
    try {
      if (locks.governs(key.name())) {
        return locked(key, proof, work);
      }
      checkFiles(key, proof.record());
    } catch (NoSuchFileException e) {
      return question.unproved(Answer.FAILED, e.getFile() + " is missing");
    } catch (IOException e) {
      return question.unproved(Answer.FAILED, "a share file cannot be read: " + Causes.of(e));
    }
    return setup
        .vault()
        .held(proof.record().keyId())
        .map(held -> work.apply(held.share()))
        .orElseGet(() -> question.unproved(Answer.FAILED, "the share is stored but not loaded"));
  }

  private Answer locked(Ring.KeySet key, ShareProof proof, Function<KeyShare, Answer> work)
      throws IOException {
    if (!locks.has(key.name(), proof.record())) {
      return proof.question().unproved(Answer.FAILED, "no lock holds this share");
    }
    locks.required(key.name()).requireStored();
    try {
      return locks.withOpenShare(key, proof.record(), work);
    } catch (RefusalException stillLocked) {
      return proof.question().unproved(Answer.LOCKED, "");
    }
  }

  private void checkFiles(Ring.KeySet key, PublicRecord record) throws IOException {
    Optional<Path> folder = setup.shares().folder();
    if (folder.isEmpty()) {
      return;
    }
    ShareFiles files = new ShareFiles(folder.get());
    int index = key.indexOf(setup.name()).orElseThrow();
    try (VaultKey vault =
        setup.vault().keyOf(files.read(files.path(key.name(), record, 0)), setup.shares())) {
      ShareVault.load(folder.get(), key.name(), setup.self().serial(), record, index, vault)
          .close();
    }
  }
}
