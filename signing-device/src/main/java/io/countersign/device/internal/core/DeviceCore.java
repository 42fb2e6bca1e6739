package io.countersign.device.internal.core;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.check.MessageValidator;
import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.QuorumCheck;
import io.countersign.device.internal.check.RecordVote;
import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.check.VetoCheck;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.HopAnswered;
import io.countersign.device.internal.ledger.DeviceEvent.Proved;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.ledger.LedgerCapacity;
import io.countersign.device.internal.ledger.Slot;
import io.countersign.device.internal.ledger.Vetoes;
import io.countersign.device.internal.log.NoticeLimiter;
import io.countersign.device.internal.refusal.Printable;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Heads;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Probe;
import io.countersign.protocol.wire.DeviceProtocol.Prove;
import io.countersign.protocol.wire.DeviceProtocol.ProveHop;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.Wire;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The decision logic of a signing device, as a pure state machine: one {@link Input} yields one
 * {@link Step}. It trusts only signatures and the configuration record, and treats every sender as
 * hostile (I2). It never gives two different answers for one request and attempt, even across
 * crashes (I6).
 *
 * <pre>
 *   message        condition                  result
 *   Prepare        all checks pass            log the vote, send Voted
 *   PrepareUse     the same, and it fits      the same; the vote binds a grant's slot
 *   SignPartially  voted, all t votes         log the handout, compute, send PartiallySigned
 *   DecryptPartially  the same, to unwrap     the same; the value is sealed to the requester
 *   SignHop        voted, all t votes, hops   log hop-start, compute, log hop-answer, send HopSigned
 *   Prove          handed out                 compute, log the proof, send Proved
 *   ProveEntry     handed out, in a slice     as for Prove
 *   ProveHop       hop sent without a proof   as for Prove
 *   any of these   repeated                   send the same answer
 *   any of these   a check fails              log a notice, send Refused; no other change
 *   any of these   a check throws             the same, with message:unexpected
 *   any of these   the device is disarmed     send Refused, guard:disarmed
 *   Veto           a person's valid veto      log it, send Vetoed; also while disarmed. From then
 *                                             on, all of the above is refused for that request
 *   Revoke         signed by the principal    log it, send Revoked; also while disarmed. From then
 *                                             on, approvals under that delegation do not count
 *   Hold, End      a valid pause, or its end  log it, send a receipt; also while disarmed
 *   ShowCrl        signed by the key          log its new revocations, send CrlKnown
 *   ShowExpired    signed by the key, expired log that they are forgotten, send CrlKnown
 *   AskCrl                                    send CrlKnown; all three also while disarmed
 *   Probe                                     send a status report
 *   Heads                                     send HeadTold, log other nodes' checkpoints if due;
 *                                             an invalid one counts against the sender
 * </pre>
 *
 * <p>Secrets: it can sign with the identity key but cannot read it. It has no access to shares.
 */
public final class DeviceCore {
  private final Ring ring;
  private final Ring.Party self;
  private final UnaryOperator<Octets> identity;
  private final DeviceLimits limits;
  private final ShareInventory holdings;
  private final SessionHeaders sessions;
  private final LedgerCapacity room;
  private final PrepareChecks prepareChecks;
  private final QuorumCheck quorum;
  private final AttemptCheck attempts;
  private final ParallelSigning partials;
  private final SerialSigning chain;

  /**
   * Creates a core over a snapshot of the configuration, so that all checks of a step see the same
   * record. Create one per step: it is cheap, and an old one ignores later revocations.
   *
   * @param holdings tells which shares this device has
   * @param identity signs bytes with the device's identity key; must be deterministic
   */
  public DeviceCore(
      Ring current,
      Ring.Party self,
      ShareInventory holdings,
      UnaryOperator<Octets> identity,
      DeviceLimits limits) {
    this.ring = current.snapshot();
    this.sessions = new SessionHeaders(ring);
    this.self = self;
    this.identity = identity;
    this.limits = limits;
    this.holdings = holdings;
    this.room = new LedgerCapacity(limits);
    this.prepareChecks = new PrepareChecks(ring, self, holdings, limits);
    this.quorum = new QuorumCheck(ring, self, limits.approvals());
    this.attempts = new AttemptCheck(ring, self.name(), holdings);
    VoteCheck votes = new VoteCheck(sessions);
    ComputationLimiter computations = new ComputationLimiter(self.name(), limits);
    this.partials = new ParallelSigning(attempts, votes, computations);
    this.chain = new SerialSigning(attempts, votes, new HopCheck(sessions), computations);
  }

  /** Returns the next state and the effects of one input. */
  public Step step(CoreState state, Input input) {
    if (input instanceof Input.Received received) {
      return received(state, received);
    }
    if (input instanceof Input.Computed computed) {
      return computed(state, computed);
    }
    if (input instanceof Input.Unreadable bad) {
      DeviceEvent notice = new DeviceEvent.BadMessage(bad.check(), bad.detail());
      return notice(Step.of(state), notice, bad.check(), bad.now());
    }
    if (input instanceof Input.SenderLockedOut locked) {
      return Step.of(state).log(new DeviceEvent.SenderLockedOut(locked.lockOut()));
    }
    if (input instanceof Input.RecordKept kept) {
      Ring.Next next = kept.next();
      return Step.of(state)
          .log(new DeviceEvent.RecordTaken(next.sequence(), next.hash()))
          .effect(new Effect.ApplyConfig(next));
    }
    if (input instanceof Input.Startup began) {
      return new PauseMessages(ring, self, identity)
          .withoutForged(Step.of(state).log(began.notice()));
    }
    if (input instanceof Input.Tick tick) {
      return tick(state, tick);
    }
    throw new IllegalStateException("no handler for " + input.getClass().getName());
  }

  /**
   * Drops expired requests if the wall clock is stable, and logs any summary of omitted notices.
   */
  private static Step tick(CoreState state, Input.Tick tick) {
    ClockStability clock =
        state.clock().and(new ClockStability.Reading(tick.now(), tick.monotonic()));
    CoreState ticked = state.with(clock);
    if (clock.isTrusted()) {
      ticked = ticked.with(ticked.ledger().forget(tick.now()));
    }
    return noted(Step.of(ticked), ticked.notices().turn(tick.now()));
  }

  private Step received(CoreState state, Input.Received received) {
    try {
      MessageValidator.check(received.message());
      return answer(Step.of(state), received);
    } catch (RefusalException refusing) {
      return refuse(state, received, refusing.refusal());
    } catch (EvidenceException failed) {
      return refuse(state, received, RefusalException.of(failed));
    } catch (CheckFailed failed) {
      return refuse(state, received, RefusalException.of(failed));
    } catch (RuntimeException lastResort) {
      // A check threw unexpectedly. The state is immutable and no effect has run, so nothing is
      // half done. Crashing here would let one message stop every device.
      return refuse(state, received, RefusalException.unexpected(self.name(), lastResort));
    }
  }

  private Step answer(Step step, Input.Received received) {
    String from = received.from();
    DeviceProtocol message = received.message();
    if (message instanceof DeviceProtocol.Veto veto) {
      return veto(step, from, veto, received.now());
    }
    if (message instanceof DeviceProtocol.Revoke revoke) {
      return revoke(step, from, revoke, received.now());
    }
    Optional<PauseMessage> pausing = DeviceProtocol.enclosed(message, PauseMessage.class);
    if (pausing.isPresent()) {
      return pause(step, from, pausing.get(), received.now());
    }
    if (message instanceof DeviceProtocol.AskCrl ask) {
      return CrlMessages.ask(step, ring, from, ask);
    }
    if (message instanceof DeviceProtocol.ShowCrl show) {
      return CrlMessages.show(step, ring, from, show);
    }
    if (message instanceof DeviceProtocol.ShowExpired show) {
      return CrlMessages.expired(step, ring, from, show, received.now());
    }
    if (received.shut().isPresent() && !(message instanceof Probe || message instanceof Heads)) {
      Refusal shut = received.shut().get();
      throw new RefusalException(shut.code(), shut.check(), shut.detail());
    }
    if (message instanceof Prepare prepare) {
      return vote(step, from, prepare, Optional.empty(), received.now());
    }
    if (message instanceof DeviceProtocol.PrepareUse under) {
      return vote(step, from, under.prepare(), Optional.of(under.use()), received.now());
    }
    if (message instanceof SignPartially sign) {
      Step handedOut = partials.handOut(step, from, sign, received.now());
      holdings.bind(sign.request(), new HeaderHash(sign.header()), sign.votes());
      return handedOut;
    }
    if (message instanceof DeviceProtocol.DecryptPartially decrypt) {
      return partials.decrypt(step, from, decrypt, received.now());
    }
    if (message instanceof SignHop sign) {
      return chain.hop(step, from, sign, received.now());
    }
    if (message instanceof Prove prove) {
      return partials.prove(step, from, prove, 0, received.now());
    }
    if (message instanceof DeviceProtocol.ProveEntry(Prove prove, int entry)) {
      return partials.prove(step, from, prove, entry, received.now());
    }
    if (message instanceof ProveHop prove) {
      return chain.prove(step, from, prove, received.now());
    }
    if (message instanceof Probe probe) {
      return step.effect(new Effect.Report(from, probe.id(), step.state().running().size()));
    }
    if (message instanceof Heads heads) {
      return heads(step.effect(new Effect.TellHead(from)), from, heads, received.now());
    }
    throw new RefusalException(
        Code.BAD_REQUEST, "message:type", Wire.typeOf(message) + " is not for a device");
  }

  /** Logs other nodes' checkpoints. The reply comes first and does not wait for these entries. */
  private Step heads(Step step, String from, Heads told, Instant now) {
    HeadWitness.Taken taken =
        step.state().heads().take(told.heads(), ring, self.name(), now, limits.witnessEvery());
    Step seen = step.with(step.state().with(taken.witness()));
    for (HeadWitness.Finding finding : taken.findings()) {
      seen = seen.log(new DeviceEvent.HeadSeen(finding));
    }
    if (taken.wrong().isEmpty()) {
      return seen;
    }
    String detail = from + " passed on " + taken.wrong().get();
    DeviceEvent bad = new DeviceEvent.BadMessage("heads:statement", detail);
    return notice(seen, bad, "heads:statement", now).effect(new Effect.Fault(from));
  }

  private Step pause(Step step, String from, PauseMessage message, Instant now) {
    try {
      return new PauseMessages(ring, self, identity).answer(step, from, message, now);
    } catch (EvidenceException e) {
      DeviceEvent bad = new DeviceEvent.BadMessage(e.check(), from + " sent " + e.getMessage());
      return notice(step, bad, e.check(), now)
          .send(from, DeviceProtocol.enclose(new PauseMessage.Rejected(e.check())));
    }
  }

  /** Logs the first valid veto of a request. The reply waits for the entry (I7). */
  private Step veto(Step step, String from, DeviceProtocol.Veto veto, Instant now) {
    DeviceProtocol reply = new DeviceProtocol.Vetoed(veto.request(), self.name());
    Vetoes vetoes = step.state().ledger().vetoes();
    if (vetoes.has(veto.request())) {
      return step.send(from, reply);
    }
    VetoCheck.Checked checked =
        VetoCheck.check(veto, ring, step.state().ledger()::requireUnrevoked, now);
    String person = checked.by();
    vetoes.requireRoom(person);
    return step.act(new DeviceEvent.Vetoed(checked.request(), person, veto.dissent()))
        .send(from, reply);
  }

  /**
   * Logs a revocation once, unless the delegation has ended. The reply waits for the entry (I7).
   */
  private Step revoke(Step step, String from, DeviceProtocol.Revoke revoke, Instant now) {
    DeviceProtocol reply = new DeviceProtocol.Revoked(revoke.certificate(), self.name());
    Revocation revocation = VetoCheck.check(revoke, ring, now);
    AttemptLedger ledger = step.state().ledger();
    if (ledger.vetoes().has(Vetoes.of(revocation).request())
        || revocation.until() <= ledger.forgottenUntil()) {
      return step.send(from, reply);
    }
    ledger.vetoes().requireRoom(revocation.principal());
    return step.act(new DeviceEvent.Revoked(revocation, revoke.revocation())).send(from, reply);
  }

  /** Votes for an attempt if all checks pass, in the order given in docs/develop/auditing.md. */
  private Step vote(Step step, String from, Prepare prepare, Optional<Use> use, Instant now) {
    PrepareChecks.Checked checked = prepareChecks.check(prepare, use, now);
    AttemptLedger ledger =
        new PauseCheck(ring, holdings)
            .beforeVote(step.state().ledger(), checked, prepare.content());
    SigningRequest request = checked.request().request();
    Optional<Slot> slot =
        checked
            .mandate()
            .map(one ->
                Slot.of(
                    one,
                    use.orElseThrow().slot(),
                    checked.slice().map(Slice::lines).orElse(List.of())));
    requireNoVeto(ledger.vetoes(), prepare, slot);
    checked
        .slice()
        .ifPresent(
            slice -> slice.entries().stream().map(Slice::id).forEach(ledger.vetoes()::requireNone));
    Optional<Attempt> known = ledger.known(checked);
    if (known.isPresent()) {
      admit(checked, prepare);
      Octets given =
          step.state()
              .slices()
              .of(request, checked.header(), ring)
              .map(PendingSlices.Voted::vote)
              .orElse(known.get().vote());
      return step.with(step.state().with(ledger)).send(from, Replies.voted(checked, given));
    }
    // The quorum comes first: a configuration record is expensive to parse, and may be forged.
    List<String> approvals = requireQuorum(ledger, checked, prepare, now);
    long ringRecord = prepareChecks.ringRecord(checked, prepare.content());
    slot.ifPresent(one -> ledger.requireSlot(one, request));
    checkRecord(ledger, request, prepare.content(), ringRecord, now);
    Optional<Octets> record =
        Optional.ofNullable(prepare.content())
            .filter(content -> ringRecord > 0)
            .map(content ->
                new RecordVote(ring, self.name(), holdings)
                    .withConsents(content, prepare.approvals()));
    PendingCrls crls = CrlSigning.beforeVote(step.state(), ring, checked, prepare.content(), now);
    AttemptLedger withRoom = room.require(ledger, checked, ringRecord, now);
    admit(checked, prepare);

    record.ifPresent(text -> keepRecord(request, text, ringRecord));
    Octets signature = signVote(checked, prepare);
    Voted vote =
        new Voted(
            checked.request(),
            approvals,
            checked.plan(),
            checked.header(),
            checked.index(),
            Contributions.compact(signature),
            ringRecord,
            now,
            slot);
    PendingSlices slices = step.state().slices();
    if (checked.slice().isPresent()) {
      slices =
          slices.with(
              new PendingSlices.Voted(
                  checked.header(), ring.sequence(), checked.slice().get(), signature));
    }
    Step voted =
        step.with(step.state().with(withRoom).with(crls).with(slices))
            .act(vote)
            .send(from, Replies.voted(checked, signature));
    return SerialSigning.expect(voted, sessions, checked);
  }

  /** Checks that nobody has vetoed the request, or ended its batch or grant. */
  private static void requireNoVeto(Vetoes vetoes, Prepare prepare, Optional<Slot> slot) {
    vetoes.requireNone(prepare.request());
    slot.ifPresent(one -> vetoes.requireNotEnded(one.mandate().id()));
  }

  /** Returns the approvals that make a quorum for the request, or for its batch or grant. */
  private List<String> requireQuorum(
      AttemptLedger ledger, PrepareChecks.Checked checked, Prepare prepare, Instant now) {
    SignedRequest request = checked.request();
    List<SigningRequest> uses =
        checked.slice().map(Slice::entries).orElse(List.of(request.request()));
    QuorumCheck count = quorum.with(ledger::requireUnrevoked);
    return checked.mandate().isPresent()
        ? count.requireOfMandate(checked.mandate().get().parent(), uses, prepare.approvals(), now)
        : count.require(request, withoutConsents(prepare.approvals()), now);
  }

  private static List<String> withoutConsents(List<String> approvals) {
    return approvals.stream().filter(one -> !AttachedConsents.isSuffix(one)).toList();
  }

  /** Checks that a proposed record is permitted, and is this device's only one of its number. */
  private void checkRecord(
      AttemptLedger ledger,
      SigningRequest request,
      @Nullable Octets content,
      long ringRecord,
      Instant now) {
    boolean repeated =
        ledger.promise().isFor(ringRecord, request.dochash())
            || (ringRecord > 0 && holdings.hasKept(ringRecord, request.dochash()));
    if (ringRecord > 0 && content != null) {
      new RecordVote(ring, self.name(), holdings).check(request, content, repeated);
    }
    // Other devices may be bound to an automatic record, and it changes no card.
    boolean asIssued = repeated || AutomaticRecord.isDeclared(ring, request);
    ProposedRecord.check(request, content, ring, now, asIssued);
    ledger.requireCommitment(ringRecord, request, now);
  }

  /** Stores a configuration record, so that it can be finished whoever else loses it. */
  private void keepRecord(SigningRequest request, Octets content, long ringRecord) {
    if (AutomaticRecord.isDeclared(ring, request)) {
      holdings.keep(content);
    } else {
      holdings.keep(ringRecord, request.dochash(), content);
    }
  }

  /** Signs the vote with the identity key, after committing to nonces if the key needs them. */
  private Octets signVote(PrepareChecks.Checked checked, Prepare prepare) {
    Octets commitment = Octets.EMPTY;
    if (KeyType.of(checked.key()).needsNonces()) {
      Octets content = Objects.requireNonNull(prepare.content());
      List<Octets> messages =
          checked
              .slice()
              .map(slice -> slice.documents(content).stream().map(Optional::orElseThrow).toList())
              .orElse(List.of(content));
      commitment = holdings.commit(prepare.request(), checked.header(), messages);
    }
    return Contributions.vote(checked.header(), checked.index(), commitment, identity);
  }

  private void admit(PrepareChecks.Checked checked, Prepare prepare) {
    SignedRequest approved = checked.mandate().map(Mandate::parent).orElse(checked.request());
    holdings.admit(ring, checked.request(), approved, prepare.content());
  }

  /** Logs a finished computation where required, then sends its result to all waiting senders. */
  private Step computed(CoreState state, Input.Computed computed) {
    Job.Id id = computed.job();
    List<String> waiting = state.running().getOrDefault(id, List.of());
    Step step = Step.of(state.without(id));
    Optional<Attempt> attempt = state.ledger().attempt(id.request(), id.attempt());
    if (computed.outcome() instanceof Job.Failed failed) {
      Refusal named = named(state.ledger(), id, failed);
      return failed(step, id, waiting, named, computed.now());
    }
    if (attempt.isEmpty()) {
      Refusal expired =
          Refusal.of(Code.EXPIRED, "request:expired", "the request expired during the computation");
      return failed(step, id, waiting, expired, computed.now());
    }
    Optional<Refusal> over = attempts.over(state, id.request(), attempt.get());
    if (over.isPresent()) {
      return failed(step, id, waiting, over.get(), computed.now());
    }
    DeviceProtocol answer;
    switch (computed.outcome()) {
      case Job.HopMade made -> {
        step = step.act(new HopAnswered(id.request(), id.attempt(), made.hop()));
        answer = Replies.hopSigned(id.request(), attempt.get(), made.hop());
      }
      case Job.ProofMade made -> {
        step = step.act(new Proved(id.request(), id.attempt(), made.proof()));
        answer = Replies.proved(id.request(), attempt.get(), made.proof());
      }
      case Job.PartialMade made ->
          answer = Replies.partiallySigned(id.request(), attempt.get(), made);
      default ->
          throw new IllegalStateException(
              "no handler for " + computed.outcome().getClass().getName());
    }
    for (String to : waiting) {
      step = step.send(to, answer);
    }
    return step;
  }

  /** Adds the name of the device at fault to a refusal, if the computation identified one. */
  private Refusal named(AttemptLedger ledger, Job.Id id, Job.Failed failed) {
    Refusal refusal = failed.refusal();
    return ledger
        .request(id.request())
        .filter(open -> failed.culprit() > 0)
        .flatMap(open -> ring.key(open.request().key()))
        .filter(key -> key.record().families().containsValue(keyId(ledger, id)))
        .map(key -> key.device(failed.culprit()).name())
        .map(name -> Refusal.of(refusal.code(), refusal.check(), name + ": " + refusal.detail()))
        .orElse(refusal);
  }

  /** Returns the sharing whose device indices an attempt uses; a resharing may have ended it. */
  private static String keyId(AttemptLedger ledger, Job.Id id) {
    return ledger
        .attempt(id.request(), id.attempt())
        .map(one -> one.plan().keyId().hex())
        .orElse("");
  }

  private Step failed(Step step, Job.Id id, List<String> waiting, Refusal refusal, Instant now) {
    Step refused = step;
    for (String to : waiting) {
      refused = refused(refused, id.request(), id.attempt(), to, id.kind().name(), refusal, now);
    }
    return refused;
  }

  private Step refuse(CoreState state, Input.Received received, Refusal refusal) {
    Subject subject = Subject.of(received.message());
    return refused(
        Step.of(state),
        subject.request(),
        subject.attempt(),
        received.from(),
        Wire.typeOf(received.message()),
        refusal,
        received.now());
  }

  /** Logs and sends a refusal, and changes nothing else (I8). */
  private Step refused(
      Step step,
      Octets request,
      int attempt,
      String to,
      String type,
      Refusal refusal,
      Instant now) {
    Refusal printable =
        new Refusal(
            refusal.code(),
            refusal.check(),
            Printable.of(refusal.detail()),
            refusal.have(),
            refusal.need(),
            refusal.retryAfterMillis());
    DeviceEvent notice = new DeviceEvent.Refused(request, attempt, to, type, printable);
    return notice(step, notice, printable.check(), now)
        .send(to, new DeviceProtocol.Refused(request, attempt, self.name(), printable));
  }

  private Step notice(Step step, DeviceEvent notice, String check, Instant now) {
    NoticeLimiter notices = step.state().notices();
    return noted(step, notices.note(notice, check, now, limits));
  }

  private static Step noted(Step step, NoticeLimiter.Noted noted) {
    Step logged = step.with(step.state().with(noted.notices()));
    for (DeviceEvent record : noted.records()) {
      logged = logged.log(record);
    }
    return logged;
  }
}
