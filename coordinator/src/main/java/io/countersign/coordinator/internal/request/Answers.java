package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.event.StoredAnswers;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Relays a request's sealed unlock answers from cards to devices. An answer is journalled before it
 * is sent, and so is the device's verdict, so a restart of the coordinator loses none. A device
 * keeps answers in memory only: they are sent again whenever its offer changes, and it then says
 * which are void. Machines are asked for new ones; people see the request in their inbox again.
 */
final class Answers {
  /** The time for a device's verdict. After it, the answers are resent and others may sign. */
  private static final Duration VERDICT = Duration.ofSeconds(3);

  /** Accepted answers are resent at this interval, so that the device keeps them. */
  private static final Duration REMINDER = Duration.ofMinutes(1);

  private static final int MAX_KEY_BYTES = 128;

  private Answers() {}

  /** Returns the event that stores an answer, unless the answer is over the limits. */
  static Optional<RequestEvent> given(String device, UnlockAnswer answer, long at) {
    boolean fits =
        answer.sealed().length() <= UnlockAnswer.MAX_BYTES
            && answer.offer().length() <= MAX_KEY_BYTES
            && answer.ephemeral().length() <= MAX_KEY_BYTES;
    return fits
        ? Optional.of(
            new RequestEvent.AnswerGiven(
                device, answer.agent(), answer.offer(), answer.ephemeral(), answer.sealed(), at))
        : Optional.empty();
  }

  /** Sends the devices their answers, and asks machines for those that are missing. */
  static void relay(TransitionBuilder step) {
    for (String device : QuorumView.of(step).devices()) {
      ShareAccess access = QuorumView.of(step).unlocking().access(device);
      if (!access.offer().isEmpty()) {
        deliver(step, device, access);
        machines(step, device, access).forEach(machine -> ask(step, machine, access));
      }
    }
  }

  private static void deliver(TransitionBuilder step, String device, ShareAccess access) {
    if (access.answers().isEmpty()) {
      return;
    }
    ResolvedRequest resolved = step.resolved();
    boolean unlocks = step.stored().isUnlock();
    var message =
        new DeviceProtocol.Unlock(
            resolved.id(),
            resolved.signed().jws().text(),
            unlocks ? resolved.content().orElseThrow() : Octets.EMPTY,
            unlocks && !isDeferred(step)
                ? QuorumView.of(step).texts(device).stream().limit(KeyRecord.MAX_QUORUM).toList()
                : List.of(),
            access.answers().stream().map(StoredAnswers.Entry::answer).toList());
    Octets current =
        step.health().locks().of(device, resolved.key().name()).orElseThrow().offerId();
    AnswerProgress progress = step.progress().answers();
    Optional<AnswerProgress.Delivery> same =
        Optional.ofNullable(progress.deliveries().get(device))
            .filter(last -> last.message().equals(message) && last.current().equals(current));
    if (same.isEmpty() || !step.now().isBefore(resend(step, device, same.get()))) {
      Instant first = same.map(AnswerProgress.Delivery::first).orElse(step.now());
      var delivery =
          new AnswerProgress.Delivery(
              message,
              current,
              access.offer(),
              first,
              step.now(),
              same.flatMap(AnswerProgress.Delivery::reply));
      step.progress(step.progress().withAnswers(progress.with(device, delivery)));
      step.effect(new RequestEffect.ToDevice(device, message));
    }
  }

  private static boolean isDeferred(TransitionBuilder step) {
    return UnlockTiming.whyDeferred(step.ring(), step.resolved().request(), step.health())
        .isPresent();
  }

  private static Instant resend(
      TransitionBuilder step, String device, AnswerProgress.Delivery last) {
    QuorumView view = QuorumView.of(step);
    boolean settled =
        last.reply().isPresent()
            && view.unlocking().access(device).answers().stream()
                .allMatch(entry -> entry.verdict() == StoredAnswers.Verdict.COUNTED)
            && !(step.stored().isUnlock() && view.isComplete(device) && !isDeferred(step));
    return last.last().plus(settled ? REMINDER : VERDICT);
  }

  private static List<Ring.Agent> machines(
      TransitionBuilder step, String device, ShareAccess access) {
    return access.wanted().stream()
        .flatMap(name -> step.ring().agent(name, device).stream())
        .filter(agent ->
            !QuorumView.of(step).awaited().decidesManually(agent)
                && !step.health().nodeLost(agent.node()))
        .toList();
  }

  private static void ask(TransitionBuilder step, Ring.Agent machine, ShareAccess access) {
    AnswerProgress progress = step.progress().answers();
    AnswerProgress.Ask before =
        progress.asks().getOrDefault(machine.name(), new AnswerProgress.Ask(step.now(), 0));
    SignedApproval approval = QuorumView.of(step).approvals(machine.device()).get(machine.name());
    if (approval == null || step.now().isBefore(before.next())) {
      return;
    }
    int tries = before.tries() + 1;
    Duration pause =
        TransitionBuilder.backoff(step.limits().askAgainMin(), step.limits().askAgainMax(), tries);
    step.progress(
        step.progress()
            .withAnswers(
                progress.with(
                    machine.name(), new AnswerProgress.Ask(step.now().plus(pause), tries))));
    var question =
        new AgentProtocol.AskAnswer(
            step.resolved().id(),
            machine.name(),
            machine.device(),
            step.resolved().signed().jws().text(),
            approval.jws().text(),
            access.offer());
    step.effect(new RequestEffect.ToAgents(machine.node(), question));
  }

  /** Stores a machine's answer, if it is wanted and comes from that machine's node. */
  static void onAnswered(TransitionBuilder step, String node, AgentProtocol.Answered message) {
    String agent = message.answer().agent();
    boolean wanted =
        QuorumView.of(step).devices().contains(message.device())
            && step.ring()
                .agent(agent, message.device())
                .filter(machine -> machine.node().equals(node))
                .isPresent()
            && QuorumView.of(step).unlocking().access(message.device()).owing().contains(agent);
    if (wanted) {
      given(message.device(), message.answer(), step.seconds()).ifPresent(step::emit);
    }
  }

  /** Stores a device's verdicts, if they are news. */
  static void onChecked(TransitionBuilder step, String device, DeviceProtocol.Unlocking reply) {
    AnswerProgress progress = step.progress().answers();
    AnswerProgress.Delivery last = progress.deliveries().get(device);
    if (last == null) {
      return;
    }
    var replied =
        new AnswerProgress.Delivery(
            last.message(),
            last.current(),
            last.answered(),
            last.first(),
            last.last(),
            Optional.of(reply));
    step.progress(step.progress().withAnswers(progress.with(device, replied)));
    var checked =
        new RequestEvent.AnswersChecked(
            device,
            reply.counted(),
            reply.again(),
            reply.open() && step.stored().isUnlock(),
            step.seconds());
    StoredAnswers before = step.stored().history().answers();
    if (!before.with(checked).equals(before)) {
      step.emit(checked);
      if (!reply.again().isEmpty()) {
        step.note(
            "%s needs new unlock answers from %s: %s"
                .formatted(device, String.join(", ", reply.again()), reply.problem()));
      }
    }
  }

  /**
   * Returns true if a device has had its time for a verdict, or its delivery is another actor's.
   */
  static boolean isOverdue(AnswerProgress progress, String device, Instant now) {
    AnswerProgress.Delivery last = progress.deliveries().get(device);
    return last == null || !now.isBefore(last.first().plus(VERDICT));
  }

  /** Returns true if planning should wait for a verdict that is due any moment. */
  static boolean awaitsVerdict(TransitionBuilder step) {
    QuorumView view = QuorumView.of(step);
    return view.devices().stream()
        .anyMatch(device ->
            view.unlocking().access(device).awaitsVerdict()
                && !isOverdue(step.progress().answers(), device, step.now()));
  }

  /** The transitions of an unlock request, which is approved and never signed. */
  static void settleUnlock(TransitionBuilder step) {
    QuorumView view = QuorumView.of(step);
    List<String> locked =
        view.devices().stream()
            .filter(device -> view.unlocking().access(device).way() != ShareAccess.Way.OPEN)
            .toList();
    Set<String> opened = Set.copyOf(step.stored().history().answers().opened());
    boolean moot = isForEndedOrder(step);
    boolean stuck = !locked.isEmpty() && !view.planner().isPossibleAtAny(locked);
    if (locked.isEmpty()
        || (moot && (!opened.isEmpty() || isReserveOfAppliedRecord(step)))
        || (stuck && hasOpenedEnough(step, opened))) {
      step.emit(new RequestEvent.Unlocked(step.seconds()));
      step.emit(new RequestEvent.Expired(step.seconds()));
    } else if (moot) {
      step.emit(
          new RequestEvent.Failed(
              "it is no longer needed, because its resharing has ended", step.seconds()));
    } else if (stuck) {
      // A lock that has lost its cards must not keep the others shut.
      String people = view.planner().people(view.noun(), List.of(), List.of()).text();
      step.emit(
          new RequestEvent.Failed(
              "not all of its devices can be unlocked: " + people, step.seconds()));
    } else {
      Quorums.store(step);
      ApprovalCollector.ask(step);
    }
  }

  /** Returns true if the request has opened shares, and the key's open ones now suffice. */
  private static boolean hasOpenedEnough(TransitionBuilder step, Set<String> opened) {
    KeyRecord key = step.resolved().key().record();
    Predicate<String> armed =
        device ->
            step.health()
                .locks()
                .of(device, key.name())
                .filter(lock -> lock.state().equals(LockState.ARMED))
                .isPresent();
    return !opened.isEmpty()
        && key.devices().stream()
                .map(KeyRecord.Device::name)
                .filter(armed.or(opened::contains))
                .count()
            >= key.threshold();
  }

  private static String orderOf(ResolvedRequest resolved) {
    return UnlockDocument.read(resolved.request(), resolved.content().orElse(null)).order();
  }

  private static boolean isReserveOfAppliedRecord(TransitionBuilder step) {
    SigningRequest request = step.resolved().request();
    return UnlockTiming.isReserve(request)
        && AdvanceUnlock.sequence(request)
            .flatMap(step.ring()::hash)
            .filter(hash -> hash.hex().equals(orderOf(step.resolved())))
            .isPresent();
  }

  private static boolean isForEndedOrder(TransitionBuilder step) {
    String order = orderOf(step.resolved());
    return !order.isEmpty()
        && !AdvanceUnlock.isEarly(step.ring(), step.resolved().request())
        && ReshareOrder.pending(step.ring(), step.wallClock()).stream()
            .noneMatch(pending -> pending.isNamedBy(order, step.ring()));
  }

  /** Tells the devices that hold answers for a request that has just ended to drop them. */
  static void relock(TransitionBuilder step) {
    step.stored().history().answers().devices().keySet().stream()
        .sorted()
        .forEach(device ->
            step.effect(
                new RequestEffect.ToDevice(
                    device, new DeviceProtocol.Relock(step.resolved().id()))));
  }

  /** Returns the times at which something is to be sent again. */
  static List<Instant> next(TransitionBuilder step) {
    List<Instant> times = new ArrayList<>();
    AnswerProgress progress = step.progress().answers();
    progress
        .deliveries()
        .forEach((device, last) -> {
          times.add(resend(step, device, last));
          times.add(last.first().plus(VERDICT));
        });
    progress.asks().values().forEach(ask -> times.add(ask.next()));
    if (isDeferred(step)) {
      times.add(step.now().plus(VERDICT));
    }
    times.removeIf(time -> !time.isAfter(step.now()));
    return times;
  }
}
