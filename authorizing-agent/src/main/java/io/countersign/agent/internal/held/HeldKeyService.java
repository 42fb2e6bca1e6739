package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.HeldKey;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogUnwritable;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * The held-key service of an approvers' node, without its transport. It serves one call at a time,
 * and blocks for the disk. A use is logged, computed, wrapped again, synced and erased before it is
 * answered. After a failed write to the audit log it opens no key until the node restarts.
 */
public final class HeldKeyService {
  /** The maximum length of a call. */
  public static final int MAX_CALL_BYTES = 128 * 1024;

  /** Further uses of a clear key. They run while the service is locked. */
  public interface Hooks {
    /**
     * Serves {@link HeldCard#delegate}. The key is erased afterwards.
     *
     * @throws EvidenceException to refuse
     */
    byte[] delegate(ClearKey key, byte[] payload);

    /** Erases further copies of a key that is being destroyed. It may be called again. */
    void destroyed(String name, String serial);
  }

  /**
   * The parts of the node that the service uses.
   *
   * @param history must be registered with {@link NodeLog#remember}
   * @param keyBits the size of new keys
   */
  public record Parts(
      String node,
      Ring ring,
      AgreementKey agreement,
      HeldFolder folder,
      NodeLog log,
      HeldHistory history,
      Clock clock,
      int keyBits) {}

  /** An operation that was checked before the PIN, with its description for the audit log. */
  private record Use(String detail, Function<ClearKey, byte[]> action) {}

  private final Parts parts;
  private final HeldFolder folder;
  private final Intake intake;
  private final Object importing = new Object();

  /** Part of every challenge, so that no call from before a restart is valid, whatever the disk. */
  private final Octets boot = Derivations.random();

  private volatile Optional<Hooks> hooks = Optional.empty();
  private volatile boolean halted;

  /**
   * @throws IllegalStateException if libcrypto is not usable
   */
  public HeldKeyService(Parts parts) {
    HeldKey.requireLibcrypto();
    this.parts = parts;
    this.folder = parts.folder();
    this.intake = new Intake(parts.agreement());
  }

  public void attach(Hooks attached) {
    hooks = Optional.of(attached);
  }

  public HeldFolder folder() {
    return folder;
  }

  /** Returns false if this node has locked or destroyed the key, or has halted. */
  public boolean isUsable(String serial) {
    return !isHalted()
        && !folder.isMarked(serial)
        && parts.history().state(serial).filter(KeyState::isLocked).isEmpty();
  }

  /** Returns true if a stored key's owner can use it. One that the log does not know is locked. */
  public boolean serves(String serial) {
    return isUsable(serial) && parts.history().state(serial).isPresent();
  }

  /**
   * Writes and syncs an audit log entry.
   *
   * @throws EvidenceException {@code held:halted}
   */
  public void audit(LogEntry entry) {
    if (!isHalted()) {
      try {
        // The log stops feeding its memory once any writer has failed.
        parts.log().commit(List.of(entry)).forEach(parts.history()::accept);
        return;
      } catch (LogUnwritable e) {
        halted = true;
      }
    }
    throw new EvidenceException("held:halted", haltedAnswer().detail());
  }

  private boolean isHalted() {
    return halted || parts.log().isHalted();
  }

  private static HeldAnswer haltedAnswer() {
    return HeldAnswer.of(
        HeldAnswer.HALTED, "the node's audit log is unwritable or rolled back: tell its operator");
  }

  /** Answers a call from an untrusted source. */
  public byte[] call(byte[] json) {
    HeldAnswer answer;
    try {
      if (json.length > MAX_CALL_BYTES) {
        throw new EvidenceException("held:call", "a call has at most " + MAX_CALL_BYTES + " bytes");
      }
      HeldCall call = Json.read("held:call", json, HeldCall.class);
      answer =
          call.op().equals(HeldCall.IMPORT)
              ? receive(message(call, Setup.Import.class))
              : answer(call);
    } catch (EvidenceException | IllegalArgumentException e) {
      answer =
          halted
              ? haltedAnswer()
              : HeldAnswer.of(HeldAnswer.REFUSED, String.valueOf(e.getMessage()));
    } catch (UncheckedIOException e) {
      LoggerFactory.getLogger(HeldKeyService.class).warn("the folder of held keys failed", e);
      answer = HeldAnswer.of(HeldAnswer.HALTED, "the node's disk failed: tell its operator");
    }
    return Json.write(answer);
  }

  private synchronized HeldAnswer answer(HeldCall call) {
    if (isHalted()) {
      return haltedAnswer();
    }
    return switch (call.op()) {
      case HeldCall.NODE -> ok(intake.nodeKey());
      case HeldCall.CREATE -> create(message(call, Setup.Creation.class));
      default -> answerForKey(call);
    };
  }

  private static <T> T message(HeldCall call, Class<T> type) {
    return Json.read("held:call", call.message().toByteArray(), type);
  }

  private static HeldAnswer ok(Octets result) {
    return HeldAnswer.of(HeldAnswer.OK, "").with(Octets.EMPTY, result);
  }

  private HeldAnswer create(Setup.Creation creation) {
    folder.redeem(creation.name(), creation.invitation(), parts.clock().instant());
    try (ClearKey key = ClearKey.generate(creation.name(), parts.keyBits())) {
      StoredKey stored = intake.store(key, creation.setup());
      audit(new KeyState(KeyState.CREATED, key.name(), key.serial(), 1, 0, "generated").entry());
      folder.write(stored);
      return ok(Octets.of(Json.write(new Setup.Created(stored.userKey(), stored.agreementKey()))));
    }
  }

  /**
   * Anyone can send a copy, and checking it costs an RSA operation. So that comes after the cheap
   * checks, for one copy at a time, and outside the service's lock.
   */
  private HeldAnswer receive(Setup.Import given) {
    Ring.Agent agent = HeldKeyRules.requireHeldAt(parts.ring(), given.name(), parts.node());
    Optional<HeldAnswer> refusal = refusalOfCopy(agent);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    StoredKey stored;
    synchronized (importing) {
      stored = intake.receive(given, agent);
    }
    return keep(stored, agent);
  }

  /** A repeated copy replaces the file, but neither resets the tries nor undoes a destruction. */
  private Optional<HeldAnswer> refusalOfCopy(Ring.Agent agent) {
    if (isHalted()) {
      return Optional.of(haltedAnswer());
    }
    Optional<KeyState> locked = parts.history().state(agent.serial()).filter(KeyState::isLocked);
    if (locked.isEmpty()
        && folder.key(agent.serial()).filter(key -> !key.answers().isEmpty()).isPresent()) {
      throw new EvidenceException("held:copy", "this node already has a copy that is in use");
    }
    return locked.map(state -> report(state, Octets.EMPTY));
  }

  private synchronized HeldAnswer keep(StoredKey stored, Ring.Agent agent) {
    destroyIfDue(stored);
    Optional<HeldAnswer> refusal = refusalOfCopy(agent);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    KeyState before =
        parts
            .history()
            .state(agent.serial())
            .orElse(new KeyState(KeyState.CREATED, agent.name(), agent.serial(), 0, 0, ""));
    audit(before.then(KeyState.CREATED, before.wrong(), "copied").entry());
    folder.write(stored);
    return ok(Octets.EMPTY);
  }

  private HeldAnswer answerForKey(HeldCall call) {
    if (folder.isMarked(call.serial())) {
      sweep();
    }
    Optional<StoredKey> found = folder.key(call.serial());
    found.ifPresent(this::destroyIfDue);
    Optional<KeyState> logged = parts.history().state(call.serial());
    if (logged.filter(KeyState::isDestroyed).isPresent()) {
      return report(logged.get(), Octets.EMPTY);
    }
    if (found.isEmpty()) {
      return HeldAnswer.of(
          HeldAnswer.UNKNOWN,
          "this node has no readable copy of the key: use another copy, or replace the card");
    }
    StoredKey key = found.get();
    KeyState state = logged.orElse(KeyState.unlogged(key.name(), key.serial()));
    return switch (call.op()) {
      case HeldCall.STATUS -> report(state, challenge(key, state));
      case HeldCall.UNLOCK -> unlock(message(call, UnlockStatement.All.class), state);
      default -> key.answerTo(call.id()).orElseGet(() -> authenticate(call, key, state));
    };
  }

  private static HeldAnswer report(KeyState state, Octets challenge) {
    String unusable = state.isDestroyed() ? HeldAnswer.DESTROYED : HeldAnswer.LOCKED;
    return state.answer(state.isLocked() ? unusable : HeldAnswer.OK, challenge);
  }

  private Octets challenge(StoredKey key, KeyState state) {
    Enc all = Derivations.label("challenge").octets(boot).octets(key.random());
    return all.text(Long.toString(state.counter())).sha256();
  }

  private HeldAnswer unlock(UnlockStatement.All given, KeyState state) {
    if (!state.isLocked()) {
      return report(state, Octets.EMPTY);
    }
    Set<String> signers =
        HeldKeyRules.requireQuorum(
            parts.ring(), parts.node(), state, given.statements(), parts.clock().instant());
    return report(log(state.then(KeyState.UNLOCKED, 0, String.join(" ", signers))), Octets.EMPTY);
  }

  private KeyState log(KeyState state) {
    audit(state.entry());
    return state;
  }

  /** Nothing is counted or logged for a call that is not authentic, or not current. */
  private HeldAnswer authenticate(HeldCall call, StoredKey key, KeyState state) {
    try (DerivedKey authKey = intake.authKey(key);
        DerivedKey bound = call.boundKey(authKey, parts.node(), call.former().length() > 0);
        DerivedKey kek = authentic(bound, HeldCall.KEY, call.key());
        DerivedKey former =
            call.former().length() > 0
                ? authentic(bound, HeldCall.FORMER, call.former())
                : kek.copy()) {
      Octets challenge = challenge(key, state);
      if (state.kind().equals(KeyState.WRONG_PIN) && state.detail().equals(call.id().hex())) {
        return state.answer(HeldAnswer.WRONG_PIN, challenge);
      }
      if (state.isLocked()) {
        return report(state, challenge);
      }
      if (call.seen() > state.counter()) {
        return report(log(state.rolledBack(call.seen() - state.counter())), Octets.EMPTY);
      }
      if (!call.challenge().equals(challenge)) {
        return state.answer(HeldAnswer.STALE, challenge);
      }
      Use use = permitted(call, key);
      Optional<Octets> pad = call.former().length() > 0 ? key.pad(call.change()) : Optional.empty();
      return serve(call, key, state, use, kek, Octets.EMPTY)
          .or(() -> pad.flatMap(known -> serveFormer(call, key, state, use, former, known)))
          .orElseGet(() -> countWrongPin(call, key, state));
    }
  }

  private static DerivedKey authentic(DerivedKey bound, Octets context, Octets wrapped) {
    return KeyWrap.unwrap(bound, context, wrapped)
        .orElseThrow(() ->
            new EvidenceException("held:call", "the card did not make this call for this message"));
  }

  private HeldAnswer countWrongPin(HeldCall call, StoredKey key, KeyState state) {
    KeyState counted = log(state.then(KeyState.WRONG_PIN, state.wrong() + 1, call.id().hex()));
    return counted.answer(HeldAnswer.WRONG_PIN, challenge(key, counted));
  }

  private Use permitted(HeldCall call, StoredKey stored) {
    Ring ring = parts.ring();
    if (ring.hasListed(stored.publicKey())) {
      var _ = HeldKeyRules.requireHeldAt(ring, stored.name(), parts.node());
    }
    byte[] message = call.message().toByteArray();
    String hash = call.message().sha256().hex();
    return switch (call.op()) {
      case HeldCall.VERIFY -> new Use("", key -> new byte[0]);
      case HeldCall.SIGN ->
          new Use(Signable.require(call.message(), stored, ring), key -> key.sign(message));
      case HeldCall.AGREE -> {
        byte[] peer = IdentityPublicKey.fromSpki(message).spki();
        yield new Use(hash, key -> key.key().agree(peer));
      }
      case HeldCall.EXPORT -> export(message(call, Setup.Export.class), stored);
      case HeldCall.DELEGATE -> {
        Hooks desk =
            hooks.orElseThrow(
                () -> new EvidenceException("held:call", "this node takes no delegations"));
        yield new Use(hash, key -> desk.delegate(key, message));
      }
      default -> throw new EvidenceException("held:call", "no such operation");
    };
  }

  private Use export(Setup.Export export, StoredKey stored) {
    Ring.Agent agent = HeldKeyRules.requireHeldAt(parts.ring(), stored.name(), export.to());
    if (!agent.serial().equals(stored.serial())) {
      throw new EvidenceException("held:record", "this card is not enrolled yet");
    }
    Octets nodeKey = parts.ring().party(export.to()).orElseThrow().agreement();
    return new Use(export.to(), key -> Json.write(Intake.export(key, nodeKey, export.setupHash())));
  }

  private Optional<HeldAnswer> serveFormer(
      HeldCall call, StoredKey key, KeyState state, Use use, DerivedKey former, Octets pad) {
    try (DerivedKey kek = KeyWrap.xor(former, pad)) {
      return serve(call, key, state, use, kek, pad);
    }
  }

  /** Returns empty if the key-encrypting key is wrong. */
  private Optional<HeldAnswer> serve(
      HeldCall call, StoredKey stored, KeyState state, Use use, DerivedKey kek, Octets pad) {
    Optional<ClearKey> opened = stored.open(kek);
    if (opened.isEmpty()) {
      return Optional.empty();
    }
    try (ClearKey key = opened.get();
        DerivedKey resultKey = Derivations.resultKey(kek, call.id())) {
      KeyState used = log(state.then(KeyState.USED, 0, (call.op() + " " + use.detail()).strip()));
      byte[] result = use.action().apply(key);
      Octets sealed = KeyWrap.seal(resultKey, Octets.EMPTY, result);
      Arrays.fill(result, (byte) 0);
      StoredKey next = stored.wrapping(key, kek);
      HeldAnswer answer = used.answer(HeldAnswer.OK, challenge(next, used)).with(pad, sealed);
      folder.write(next.answering(call.id(), answer));
      return Optional.of(answer);
    }
  }

  /** Destroys the keys that the operator or a record has ended. Call it every few seconds. */
  public synchronized void sweep() {
    folder.marked().forEach(one -> destroy(one.name(), one.serial(), "by the node's operator"));
    folder.keys().forEach(this::destroyIfDue);
  }

  private void destroyIfDue(StoredKey key) {
    String serial = key.serial();
    if (folder.isMarked(serial)
        || parts.history().state(serial).filter(KeyState::isDestroyed).isPresent()) {
      destroy(key.name(), serial, "by the node's operator");
    } else if (HeldKeyRules.hasEnded(parts.ring().snapshot(), key)) {
      destroy(key.name(), serial, "a record revoked or replaced the card");
    }
  }

  private void destroy(String name, String serial, String reason) {
    KeyState state = parts.history().state(serial).orElse(KeyState.unlogged(name, serial));
    if (!state.isDestroyed()) {
      audit(state.then(KeyState.DESTROYED, KeyState.MAX_WRONG, reason).entry());
    }
    hooks.ifPresent(desk -> desk.destroyed(name, serial));
    folder.erase(serial);
    folder.unmark(serial);
  }
}
