package io.countersign.device.internal.reshare;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.SubShareKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.reshare.internal.AppliedStatement;
import io.countersign.protocol.reshare.internal.DestructionReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage.Acknowledged;
import io.countersign.protocol.reshare.internal.ReshareMessage.AskReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Confirm;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deal;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deliver;
import io.countersign.protocol.reshare.internal.ReshareMessage.Invite;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.TrialSignature;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Answers the messages of a resharing for one device. It trusts only its own configuration record
 * and signatures, never the coordinator.
 *
 * <pre>
 *   message      writes, in this order                          reply
 *   Invite       log, journal (targets only)                    Joined, with a fresh key
 *   Deal         log, journal with the dealing                  Dealt
 *   Deliver      none until the last                            Received
 *     wrong      log                                            Complained
 *     the last   log, journal, the share, journal               Acknowledged
 *     for plain  log; the rest follows Confirm                  Tried
 *   AskApplied   none                                           Applied, unsigned if not listed
 *   Settle       {@link #clean}, log, the old shares, log       Destroyed
 *   AskReceipt   {@link #clean}, log                            Destroyed, if none is left
 * </pre>
 *
 * <p>A repeated message gets the same reply. After a restart that holds for dealings and
 * acknowledgements; an unfinished run has lost its encryption key, and is declined.
 *
 * <p>Secrets: those of its inboxes, and a share while it deals. A call may take seconds. Not
 * thread-safe.
 */
public final class Participant implements AutoCloseable {
  private final String self;
  private final UnaryOperator<Octets> identity;
  private final SecretArithmetic engine;
  private final SecureRandom random;
  private final ReshareStorage storage;
  private final OwnContinuity continuity;
  private final Supplier<Optional<Refusal>> gate;

  /** The unfinished run of each order, by order id. */
  private final Map<Octets, Inbox> inboxes = new HashMap<>();

  /** The latest logged receipt of each key. */
  private final Map<String, DestructionReceipt> receipts = new HashMap<>();

  /**
   * Creates the participant of a device that has just started.
   *
   * @param identity signs bytes with the device's identity key; must be deterministic
   * @param gate returns the refusal to send while the device is disarmed
   */
  public Participant(
      String self,
      UnaryOperator<Octets> identity,
      SecretArithmetic engine,
      SecureRandom random,
      ReshareStorage storage,
      Supplier<Optional<Refusal>> gate) {
    this.self = self;
    this.identity = identity;
    this.engine = engine;
    this.random = random;
    this.storage = storage;
    this.continuity = new OwnContinuity(self, identity, storage, random);
    this.gate = gate;
  }

  /**
   * Answers one message. A failed check or write gives a {@link ReshareMessage.Declined}.
   *
   * @param ring a snapshot, not older than that of any earlier call
   */
  public ReshareMessage answer(ReshareMessage message, Ring ring, Instant now) {
    int highest = 0;
    try {
      if (message instanceof ReshareMessage.AskApplied) {
        return new ReshareMessage.Applied(applied(ring), Octets.EMPTY);
      }
      PrepareChecks.requireListed(ring, self, storage.restoreId());
      if (message instanceof AskReceipt ask) {
        return receipt(ask.key(), ask.epoch(), List.of(), ring, now);
      }
      if (message instanceof ReshareMessage.Settle settle) {
        return receipt(settle.key(), settle.epoch(), settle.statements(), ring, now);
      }
      requireArmed();
      ReshareOrder order = order(message.order(), ring, now);
      OrderJournal journal = journal(order);
      highest = journal.highest();
      ReshareMessage reply = step(message, ring, order, journal);
      requireArmed();
      return reply;
    } catch (RefusalException refusing) {
      return declined(message, refusing.refusal(), highest);
    } catch (CheckFailed failed) {
      return declined(message, RefusalException.of(failed), highest);
    } catch (EvidenceException failed) {
      return declined(message, RefusalException.of(failed), highest);
    } catch (IOException failed) {
      String detail = self + " cannot use its disk: " + Causes.of(failed);
      return declined(message, Refusal.of(Code.NOT_READY, "reshare:storage", detail), highest);
    }
  }

  /** Builds the refusal of a message. */
  public static ReshareMessage declined(ReshareMessage message, Refusal refusal, int highest) {
    return new ReshareMessage.Declined(
        message.order(), message.epoch(), message.getClass().getSimpleName(), refusal, highest);
  }

  private ReshareMessage step(
      ReshareMessage message, Ring ring, ReshareOrder order, OrderJournal journal)
      throws IOException {
    if (message instanceof Invite invite) {
      return join(invite.epoch(), ring, order, journal);
    }
    if (message instanceof Deal deal) {
      return deal(ring, Run.of(ring, order, deal.header()), journal);
    }
    if (message instanceof Deliver deliver) {
      Run run = Run.of(ring, order, deliver.header());
      Optional<Acknowledged> known = journal.acknowledgement(run);
      return known.isPresent() ? known.get() : receive(deliver, ring, run, journal);
    }
    if (message instanceof Confirm confirm) {
      Run run = Run.of(ring, order, confirm.header());
      Optional<Acknowledged> known = journal.acknowledgement(run);
      return known.isPresent() ? known.get() : confirm(confirm, ring, run, journal);
    }
    throw new RefusalException(
        Code.BAD_REQUEST,
        "message:type",
        message.getClass().getSimpleName() + " is not for a device");
  }

  private void requireArmed() {
    Optional<Refusal> shut = gate.get();
    if (shut.isPresent()) {
      close();
      throw new RefusalException(shut.get());
    }
  }

  /** An unknown order is not the sender's fault: either side may be one record behind. */
  private ReshareOrder order(Octets id, Ring ring, Instant now) {
    return ReshareOrder.pending(ring, now).stream()
        .filter(order -> order.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new RefusalException(
                Code.NOT_READY,
                "reshare:order",
                "%s has record %d, in which this order is not pending"
                    .formatted(self, ring.sequence())));
  }

  private OrderJournal journal(ReshareOrder order) throws IOException {
    return storage.journals().stream()
        .filter(journal -> journal.order().equals(order.id()))
        .findFirst()
        .orElseGet(() -> OrderJournal.of(order));
  }

  private ReshareMessage join(int epoch, Ring ring, ReshareOrder order, OrderJournal journal)
      throws IOException {
    Run.requireEpoch(order, epoch);
    journal.requireCurrent(epoch);
    var source = storage.source(ring, order);
    List<SignedKey> keys =
        order.indexOf(self).isPresent()
            ? List.of(continuity.vouch(ring, order, epoch, offer(epoch, ring, order, journal)))
            : List.of();
    return new ReshareMessage.Joined(order.id(), epoch, source, keys);
  }

  private SignedKey offer(int epoch, Ring ring, ReshareOrder order, OrderJournal journal)
      throws IOException {
    Inbox open = inboxes.get(order.id());
    if (open != null && open.epoch() == epoch) {
      return open.offer();
    }
    journal.requireNewRun(epoch);
    forget(order.id());
    SubShareKey key = SubShareKey.generate(engine);
    SignedKey offer;
    try {
      offer = continuity.announce(ring, order, epoch, key.spki());
      storage.log(ReshareEntries.joined(order, epoch, offer));
      storage.write(journal.begun(epoch));
    } catch (IOException | RefusalException failed) {
      key.close();
      continuity.forget(order.id());
      throw failed;
    }
    inboxes.put(order.id(), new Inbox(epoch, key, offer, engine));
    return offer;
  }

  private Dealt deal(Ring ring, Run run, OrderJournal journal) throws IOException {
    if (!run.header().sources().contains(self)) {
      throw new RefusalException(
          Code.BAD_REQUEST, "reshare:header", self + " is not among the run's sources");
    }
    Optional<Dealt> known = journal.dealing(run);
    if (known.isPresent()) {
      return known.get();
    }
    continuity.requireGenuineTargets(ring, run);
    if (run.header().targets().contains(self) && !isOffered(run)) {
      throw OrderJournal.over(self + " no longer has, or never offered, its key in this header");
    }
    // Until the journal has it, a dealing has not left this method and may be made again.
    Dealt dealt = storage.withOldShare(run.order(), share -> run.deal(share, engine, identity));
    storage.log(ReshareEntries.dealt(run));
    storage.write(journal.with(dealt));
    return dealt;
  }

  private boolean isOffered(Run run) {
    Inbox inbox = inboxes.get(run.order().id());
    return inbox != null && inbox.serves(run);
  }

  private Inbox inbox(Run run, OrderJournal journal) {
    journal.requireCurrent(run.header().epoch());
    Inbox inbox = inboxes.get(run.order().id());
    if (inbox == null || !inbox.serves(run)) {
      throw OrderJournal.over(self + " has no encryption key for this header");
    }
    return inbox;
  }

  private ReshareMessage receive(Deliver deliver, Ring ring, Run run, OrderJournal journal)
      throws IOException {
    Inbox inbox = inbox(run, journal);
    Optional<Octets> opening = inbox.take(run, deliver);
    if (opening.isPresent()) {
      return complain(run, deliver.dealing().source(), opening.get());
    }
    if (!inbox.isComplete(run)) {
      return new ReshareMessage.Received(
          deliver.order(), deliver.epoch(), run.hash(), inbox.sources());
    }
    PublicRecord sharing = inbox.sharing(run);
    return run.needsTrial()
        ? trial(run, inbox, sharing)
        : acknowledge(ring, run, journal, inbox, sharing);
  }

  private ReshareMessage complain(Run run, String source, Octets opening) throws IOException {
    storage.log(ReshareEntries.complained(run, source));
    Octets signature = identity.apply(run.complaint(self, source, opening));
    return new ReshareMessage.Complained(
        run.order().id(), run.header().epoch(), run.hash(), source, opening, signature);
  }

  private ReshareMessage trial(Run run, Inbox inbox, PublicRecord sharing) throws IOException {
    storage.log(ReshareEntries.tried(run, sharing.keyId()));
    try (SecretList rows = inbox.share(run, sharing)) {
      int index = run.order().indexOf(self).orElseThrow();
      Octets answer =
          new TrialSignature(sharing, engine)
              .answer(KeyShare.of(sharing, index, rows.secrets()), random);
      ReshareMessage.Trial trial =
          new ReshareMessage.Trial(self, answer, identity.apply(run.trial(self, answer)));
      return new ReshareMessage.Tried(run.order().id(), run.header().epoch(), run.hash(), trial);
    }
  }

  private ReshareMessage confirm(Confirm confirm, Ring ring, Run run, OrderJournal journal)
      throws IOException {
    Inbox inbox = inbox(run, journal);
    if (!run.needsTrial() || !inbox.isComplete(run)) {
      throw new RefusalException(
          Code.BAD_REQUEST, "reshare:trial", self + " has made no trial signature in this run");
    }
    PublicRecord sharing = inbox.sharing(run);
    run.verifyTrials(sharing, confirm.trials());
    return acknowledge(ring, run, journal, inbox, sharing);
  }

  /** The journal names the share before it is written, so that a crash leaves no unknown files. */
  private Acknowledged acknowledge(
      Ring ring, Run run, OrderJournal journal, Inbox inbox, PublicRecord sharing)
      throws IOException {
    ReshareOrder order = run.order();
    KeyId id = sharing.keyId();
    Octets statement = order.acknowledgement(order.keyRecord(sharing), self);
    requireOwnFileNames(ring, id);
    storage.log(ReshareEntries.stored(run, id));
    storage.write(journal.with(candidate(run, id, Octets.EMPTY)));
    storage.destroy(order.name(), id); // The remains of a write that failed.
    storage.store(ring, order, sharing, inbox.share(run, sharing));
    if (gate.get().isPresent()) {
      storage.destroy(order.name(), id); // The guard may have erased the directory meanwhile.
      throw OrderJournal.over(self + " was disarmed during the run");
    }
    Acknowledged acknowledged = candidate(run, id, continuity.acknowledge(ring, run, statement));
    storage.write(journal.with(acknowledged));
    forget(order.id());
    return acknowledged;
  }

  /**
   * File names hold only the start of a key id, and the source that deals last can search for any
   * start. Storing or destroying such a share would hit the files of another.
   */
  private void requireOwnFileNames(Ring ring, KeyId id) throws IOException {
    Stream<Octets> recorded =
        Stream.of(ring.keys(), KeyEpochs.former(ring), ring.retiredKeys())
            .flatMap(keys -> keys.stream())
            .flatMap(key -> key.families().values().stream())
            .map(sharing -> sharing.keyId().octets());
    Stream<Octets> candidates =
        storage.journals().stream()
            .flatMap(journal -> journal.candidates().stream())
            .map(Acknowledged::keyId);
    String start = id.octets().hex().substring(0, ReshareStorage.ID_DIGITS);
    if (Stream.concat(recorded, candidates)
        .anyMatch(other -> !other.equals(id.octets()) && other.hex().startsWith(start))) {
      throw OrderJournal.over(self + " has another sharing whose id starts with " + start);
    }
  }

  private static Acknowledged candidate(Run run, KeyId id, Octets signature) {
    return new Acknowledged(
        run.order().id(), run.header().epoch(), run.hash(), id.octets(), signature);
  }

  /**
   * A copy that no record lists must not speak for its device, which may still run under an earlier
   * record. It answers all the same, because the reply names the record that it is bound to.
   */
  private AppliedStatement applied(Ring ring) throws IOException {
    try {
      PrepareChecks.requireListed(ring, self, storage.restoreId());
    } catch (RefusalException unlisted) {
      return AppliedStatement.unsigned(ring, self);
    }
    List<String> shares = new ArrayList<>();
    for (Ring.KeySet key : ring.keysOf(self)) {
      if (KeyEpochs.epoch(key) > 0 && isStored(key)) {
        shares.add(key.name());
      }
    }
    return AppliedStatement.sign(ring, self, shares, identity);
  }

  private boolean isStored(Ring.KeySet key) throws IOException {
    for (PublicRecord sharing : key.families().values()) {
      if (storage.isStored(key.name(), sharing.keyId())) {
        return true;
      }
    }
    return false;
  }

  private ReshareMessage receipt(
      String name, int epoch, List<AppliedStatement> statements, Ring ring, Instant now)
      throws IOException {
    Ring.KeySet key =
        ring.key(name)
            .filter(found -> KeyEpochs.epoch(found) >= Math.max(1, epoch))
            .orElseThrow(() ->
                new RefusalException(
                    Code.NOT_READY,
                    "reshare:behind",
                    self + " has not applied the record that starts this epoch"));
    clean(ring, now);
    List<AppliedStatement> valid =
        statements.stream().limit(key.n()).filter(one -> one.isValid(ring)).toList();
    // After a rollback, this device's own earlier statement may be among them.
    boolean lost =
        key.indexOf(self).isPresent()
            && !KeyEpochs.absent(ring, name).contains(self)
            && !isStored(key);
    if (!lost && AppliedStatement.secure(ring, key, valid)) {
      new Cleanup(storage, ring, now).endedEpochs(key);
    }
    for (Ring.KeySet former : KeyEpochs.former(ring, key)) {
      if (isStored(former)) {
        throw new RefusalException(
            Code.NOT_READY,
            "reshare:unsettled",
            self + " keeps its old share until enough devices have applied this record");
      }
    }
    if (KeyEpochs.former(ring, key).stream()
        .flatMap(former -> former.families().values().stream())
        .anyMatch(sharing -> storage.isLoaded(sharing.keyId()))) {
      throw new RefusalException(
          Code.NOT_READY, "reshare:loaded", self + " is still replacing its shares in memory");
    }
    DestructionReceipt receipt =
        DestructionReceipt.sign(ring, self, key, KeyEpochs.epoch(key), identity);
    if (!receipt.equals(receipts.get(key.name()))) {
      storage.log(ReshareEntries.receipt(receipt));
      receipts.put(key.name(), receipt);
    }
    return new ReshareMessage.Destroyed(receipt);
  }

  /**
   * Destroys the candidates and keys that the record has made obsolete. Call it after a start and
   * after each record. The shares of an ended epoch wait for a {@link ReshareMessage.Settle}.
   */
  public void clean(Ring ring, Instant now) throws IOException {
    List<Octets> pending = ReshareOrder.pending(ring, now).stream().map(ReshareOrder::id).toList();
    List.copyOf(inboxes.keySet()).stream()
        .filter(id -> !pending.contains(id))
        .forEach(this::forget);
    new Cleanup(storage, ring, now).run();
    continuity.clean(ring);
  }

  private void forget(Octets order) {
    Optional.ofNullable(inboxes.remove(order)).ifPresent(Inbox::close);
    continuity.forget(order);
  }

  /** Returns true if an unfinished run has secrets in memory. */
  public boolean holdsSecrets() {
    return !inboxes.isEmpty();
  }

  /** Erases the secrets of all unfinished runs. Later runs are not affected. */
  @Override
  public void close() {
    List.copyOf(inboxes.keySet()).forEach(this::forget);
  }

  @Override
  public String toString() {
    return "Participant[" + self + ", redacted]";
  }
}
