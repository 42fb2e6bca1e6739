package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Plans a request's signing attempts, enforces their deadlines and handles their failure. */
final class Attempts {
  private static final int FAILURES_WITHOUT_PAUSE = 2;
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

  private static final String KEY_CHANGED = "the key's record changed since it was planned";

  /** Devices keep their nonces for 30 seconds. */
  private static final Duration LONGEST_FROST_VOTE = Duration.ofSeconds(20);

  private Attempts() {}

  /**
   * Plans an attempt if t devices are ready, storing its approvals in the same write. Fails the
   * request if t devices can never be ready.
   */
  static void plan(TransitionBuilder step) {
    failIfImpossible(step);
    if (!step.isOpen() || step.now().isBefore(step.progress().planNotBefore())) {
      return;
    }
    Planner planner = QuorumView.of(step).planner();
    ResolvedRequest resolved = step.resolved();
    Optional<Planner.Choice> choice =
        planner.choose(
            resolved.record().phf(), resolved.spread(), step.limits().scheduling().near());
    if (choice.isEmpty()
        || QuorumView.of(step).whyHeld().isPresent()
        || QuorumView.of(step).whyPaused().isPresent()) {
      return;
    }
    if (!step.context().slot()) {
      step.wantSlot();
      return;
    }
    int attempt = step.stored().attempts() + 1 + step.progress().skip();
    Quorums.store(step);
    Planner.Choice chosen = choice.get();
    SessionHeader header =
        resolved.header(
            attempt, chosen.row(), chosen.signers(), step.stored().mandate().grantSlot());
    step.emit(
        new RequestEvent.AttemptPlanned(
            attempt,
            resolved.headerMode().label(),
            header.keyId().octets(),
            header.epoch(),
            chosen.row(),
            chosen.signers(),
            AttemptPlan.order(chosen.signers(), resolved.id(), attempt),
            header.hash().octets(),
            step.seconds()));
    step.progress(step.progress().planned());
    begin(step);
  }

  /** Fails the request if t devices can never be ready. */
  static void failIfImpossible(TransitionBuilder step) {
    Planner planner = QuorumView.of(step).planner();
    if (!planner.isPossible() && !awaitsResharing(step)) {
      step.emit(new RequestEvent.Failed(whyImpossible(step, planner), step.seconds()));
    }
  }

  /**
   * Returns true if the key is about to get other devices and approvers, who may still sign. A
   * person's refusal does not wait for that, and neither does a record, which the resharing needs.
   */
  private static boolean awaitsResharing(TransitionBuilder step) {
    return step.ring().policy().custody().reshare(step.resolved().key().name()).isPresent()
        && step.stored().history().lastDissent().isEmpty()
        && !SigningRule.isRingRecord(step.resolved().request());
  }

  private static String whyImpossible(TransitionBuilder step, Planner planner) {
    List<String> reasons = new ArrayList<>();
    step.stored().excluded().values().stream()
        .sorted(Comparator.comparingInt(RequestEvent.Exclusion::device))
        .forEach(e ->
            reasons.add(
                step.resolved().nameOf(e.device())
                    + (e.culprit() ? " gave a wrong value (" : " refuses (")
                    + e.check()
                    + ")"));
    step.stored().declined().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(e -> reasons.add(e.getKey() + " declined (" + e.getValue() + ")"));
    step.resolved().unwanted().forEach(name -> reasons.add("the requester excludes " + name));
    reasons.addAll(objections(step));
    if (step.stored().excluded().values().stream()
        .anyMatch(e -> e.check().equals(RevocationRule.CHECK))) {
      reasons.add(
          "because they know a CRL or revocation that it ignores: "
              + RevocationRule.remedy(step.resolved().key().name()));
    }
    if (step.resolved().request().hasSeal()
        && step.stored().excluded().values().stream().anyMatch(e -> e.check().equals("request"))) {
      reasons.add("because a device before release 0.9.0 cannot seal a signature: upgrade it");
    }
    return "fewer than "
        + step.resolved().threshold()
        + " devices can ever sign it: "
        + (reasons.isEmpty() ? "too few approvers are left" : String.join(", ", reasons))
        + "; "
        + planner.people(QuorumView.of(step).noun(), List.of(), List.of()).text();
  }

  /** Returns why approvers of the key do not count for this request in particular. */
  private static Set<String> objections(TransitionBuilder step) {
    Set<String> objections = new TreeSet<>();
    for (KeyRecord.Device device : step.resolved().key().record().devices()) {
      Quorum quorum = QuorumView.of(step).quorum(device.name());
      for (Ring.Agent agent :
          step.ring().agentsOf(quorum.approvingDevice(), step.resolved().key().name())) {
        try {
          if (!step.ring().revokes(agent)) {
            quorum.requireEntitled(agent);
          }
        } catch (EvidenceException e) {
          objections.add(String.valueOf(e.getMessage()));
        }
      }
    }
    return objections;
  }

  /**
   * Restarts the attempt that was running according to the journal. Devices repeat their earlier
   * replies.
   */
  static void resume(TransitionBuilder step) {
    RequestEvent.AttemptPlanned plan = step.stored().last().orElseThrow();
    if (!header(step).hash().octets().equals(plan.header())) {
      fail(step, KEY_CHANGED, List.of(), List.of());
      return;
    }
    if (KeyType.of(step.resolved().key()).needsNonces()) {
      // A signer could vote with other nonces now, and a late honest answer would seem wrong.
      fail(step, "an Ed25519 attempt is not resumed", List.of(), List.of());
      return;
    }
    if (step.resolved().slice().isPresent()) {
      // A signer has one proof for an attempt, which may be for another entry than is wrong now.
      fail(step, "the attempt of a slice is not resumed", List.of(), List.of());
      return;
    }
    begin(step);
  }

  /**
   * Fails an attempt whose header binds outdated key metadata, since no device would sign under it.
   */
  static void failIfKeyRevised(TransitionBuilder step) {
    if (!step.stored().running()) {
      return;
    }
    RequestEvent.AttemptPlanned plan = plan(step.stored());
    if (plan.epoch() != step.resolved().record().epoch()
        || (step.resolved().key().record().version() > 1
            && !header(step).hash().octets().equals(plan.header()))) {
      fail(step, KEY_CHANGED, List.of(), List.of());
    }
  }

  private static void begin(TransitionBuilder step) {
    RoutedHops.announce(step);
    List<Integer> signers = plan(step.stored()).signers();
    Duration deadline =
        step.limits()
            .scheduling()
            .voteDeadlines()
            .getOrDefault(step.resolved().key().name(), step.limits().voteDeadline());
    if (KeyType.of(step.resolved().key()).needsNonces()
        && deadline.compareTo(LONGEST_FROST_VOTE) > 0) {
      deadline = LONGEST_FROST_VOTE;
    }
    Duration extra = transferTime(step).plus(SliceRound.checkingTime(step));
    ask(step, new Phase.Voting(all(step, signers, deadline.plus(extra)), Map.of()));
  }

  /** Returns the extra time for a CRL that is sent in pieces: enough for 2 Mbit/s. */
  private static Duration transferTime(TransitionBuilder step) {
    int bytes = step.resolved().content().map(Octets::length).orElse(0);
    return bytes > Wire.MAX_CONTENT
        ? Duration.ofSeconds(4L * bytes / Wire.MAX_CONTENT)
        : Duration.ZERO;
  }

  static RequestEvent.AttemptPlanned plan(RequestState stored) {
    return stored.last().orElseThrow();
  }

  /** Returns the running attempt's header. */
  static SessionHeader header(TransitionBuilder step) {
    RequestEvent.AttemptPlanned plan = plan(step.stored());
    return step.resolved()
        .header(plan.attempt(), plan.row(), plan.signers(), step.stored().mandate().grantSlot());
  }

  static Map<Integer, Pending> all(
      TransitionBuilder step, List<Integer> signers, Duration deadline) {
    Map<Integer, Pending> waiting = new HashMap<>();
    signers.forEach(i -> waiting.put(i, Pending.from(step.now(), deadline)));
    return waiting;
  }

  /** Enters a phase and sends its message to every device that it waits for. */
  static void ask(TransitionBuilder step, Phase phase) {
    step.phase(phase);
    phase.waiting().keySet().stream().sorted().forEach(i -> send(step, i));
  }

  private static void send(TransitionBuilder step, int device) {
    step.effect(new RequestEffect.ToDevice(step.resolved().nameOf(device), question(step, device)));
  }

  /** Returns the current phase's message to a device. It is identical when resent. */
  private static DeviceProtocol question(TransitionBuilder step, int device) {
    RequestEvent.AttemptPlanned plan = plan(step.stored());
    Octets id = step.resolved().id();
    Phase phase = step.progress().phase();
    if (phase instanceof Phase.HandingOut p) {
      var sign = new DeviceProtocol.SignPartially(id, plan.attempt(), plan.header(), p.votes());
      return step.resolved().isUnwrap()
          ? new DeviceProtocol.DecryptPartially(sign, step.resolved().content().orElseThrow())
          : sign;
    }
    if (phase instanceof Phase.Chaining p) {
      return new DeviceProtocol.SignHop(id, plan.attempt(), plan.header(), p.votes(), p.hops());
    }
    if (phase instanceof Phase.Proving p) {
      var prove = new DeviceProtocol.Prove(id, plan.attempt(), plan.header());
      if (step.resolved().slice().isPresent()) {
        return new DeviceProtocol.ProveEntry(prove, p.entry());
      }
      return p.hops().isEmpty()
          ? prove
          : new DeviceProtocol.ProveHop(
              id, plan.attempt(), plan.header(), p.hops().subList(0, p.hops().size() - 1));
    }
    if (phase instanceof Phase.Voting) {
      DeviceProtocol.Prepare prepare = prepare(step, plan, device);
      return step.stored().isUse() ? Uses.prepare(step, prepare) : prepare;
    }
    throw new IllegalStateException("no handler for " + phase.getClass());
  }

  private static DeviceProtocol.Prepare prepare(
      TransitionBuilder step, RequestEvent.AttemptPlanned plan, int device) {
    ResolvedRequest resolved = step.resolved();
    List<String> approvals =
        QuorumView.of(step).approvals(resolved.nameOf(device)).values().stream()
            .limit(KeyRecord.MAX_QUORUM)
            .map(approval -> approval.jws().text())
            .toList();
    return new DeviceProtocol.Prepare(
        resolved.id(),
        resolved.signed().jws().text(),
        resolved.content().orElse(null),
        new DeviceProtocol.Plan(
            plan.attempt(), plan.mode(), plan.keyId(), plan.epoch(), plan.row(), plan.signers()),
        plan.header(),
        step.stored().history().consents().isEmpty()
            ? approvals
            : Stream.concat(approvals.stream(), Stream.of(step.stored().consentSuffix())).toList());
  }

  /**
   * Resends halfway to a deadline, and fails the attempt when a signer misses its deadline or stops
   * answering probes. Both times count from the last move of the queue ahead of the message.
   * Silence never makes a device a culprit.
   */
  static void watch(TransitionBuilder step) {
    Phase phase = step.progress().phase();
    List<Integer> silent = new ArrayList<>();
    Map<Integer, Pending> waiting = new HashMap<>(phase.waiting());
    for (Map.Entry<Integer, Pending> entry : new TreeMap<>(phase.waiting()).entrySet()) {
      int device = entry.getKey();
      Pending before = entry.getValue();
      Pending pending =
          before.queuedUntil(
              step.context()
                  .latencies()
                  .queueMoved(step.resolved().nameOf(device), before.asked()));
      waiting.put(device, pending);
      if (pending.isDue(step.now()) || step.health().lost(step.resolved().nameOf(device))) {
        silent.add(device);
      } else if (pending.isToResend(step.now())) {
        waiting.put(device, pending.resent());
        send(step, device);
      }
    }
    step.phase(phase.waitingFor(waiting));
    if (silent.isEmpty()) {
      return;
    }
    if (phase instanceof Phase.Proving) {
      silent.forEach(waiting::remove);
      step.phase(phase.waitingFor(waiting));
      Proofs.blameWhenAllAnswered(step);
      return;
    }
    List<String> names = silent.stream().sorted().map(step.resolved()::nameOf).toList();
    List<String> busy =
        silent.stream()
            .filter(i -> phase.waiting().containsKey(i) && phase.waiting().get(i).busy())
            .sorted()
            .map(step.resolved()::nameOf)
            .toList();
    fail(
        step,
        "no answer in time from "
            + String.join(", ", names)
            + (busy.isEmpty() ? "" : " (busy: " + String.join(", ", busy) + ")"),
        List.of(),
        names);
  }

  /**
   * Fails the running attempt. The next one is planned in the same step if possible.
   *
   * @param reason one sentence
   * @param excluded devices that this request never uses again
   * @param unresponsive names of devices to back off from
   */
  static void fail(
      TransitionBuilder step,
      String reason,
      List<RequestEvent.Exclusion> excluded,
      List<String> unresponsive) {
    int attempt = plan(step.stored()).attempt();
    step.note("attempt " + attempt + " failed: " + reason);
    step.emit(new RequestEvent.AttemptFailed(attempt, reason, excluded, step.seconds()));
    unresponsive.forEach(step::strike);
    int failures = step.progress().failures() + 1;
    Duration pause = pauseAfter(failures, step.limits());
    step.progress(step.progress().failed(reason, step.now().plus(pause)));
  }

  /** Returns the last failure in words, once retrying at once has not helped. */
  static Optional<String> whyFailing(TransientState progress) {
    return progress.failures() > FAILURES_WITHOUT_PAUSE
        ? Optional.of("the last attempt failed: " + progress.lastFailure())
        : Optional.empty();
  }

  /** Returns a growing but bounded pause. Retries end only when the request expires (I6). */
  private static Duration pauseAfter(int failures, CoordinatorLimits limits) {
    if (failures <= FAILURES_WITHOUT_PAUSE) {
      return Duration.ZERO;
    }
    int more = failures - limits.attemptsBeforeLongPauses();
    if (more < 0) {
      return TransitionBuilder.backoff(
          limits.retryMin(), limits.retryMax(), failures - FAILURES_WITHOUT_PAUSE);
    }
    Duration pause = limits.retryMax().multipliedBy(more + 1L);
    return pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
  }

  /** Fails the attempt and excludes a device whose value the coordinator itself found wrong. */
  static void failBecauseOf(TransitionBuilder step, int culprit, String check) {
    fail(
        step,
        step.resolved().nameOf(culprit) + " gave a wrong value (" + check + ")",
        List.of(new RequestEvent.Exclusion(culprit, check, true)),
        List.of());
  }

  /** Returns the votes sorted by device index. */
  static List<Vote> inOrder(Map<Integer, Vote> votes) {
    return votes.values().stream().sorted(Comparator.comparingInt(Vote::device)).toList();
  }

  /** Returns true if the device's identity key signed these bytes. */
  static boolean signedBy(TransitionBuilder step, int device, Octets octets, Octets signature) {
    return step.ring()
        .party(step.resolved().nameOf(device))
        .filter(p -> p.verify(octets.toByteArray(), signature.toByteArray()))
        .isPresent();
  }
}
