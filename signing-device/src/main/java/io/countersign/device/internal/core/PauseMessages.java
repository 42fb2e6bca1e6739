package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.Pauses;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.Resumers;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Handles a signing device's messages that start, end or list pauses (orders to stop signing). The
 * device verifies the signatures in them, and does not trust the sender. A receipt is sent only
 * after its audit log entry is written (invariant I7).
 */
record PauseMessages(Ring ring, Ring.Party self, UnaryOperator<Octets> identity) {
  /**
   * Drops the pauses in force that no card signed, which release 0.6.0 stored on another device's
   * receipt. They stay in the log, so this runs at each start.
   */
  Step withoutForged(Step step) {
    AttemptLedger ledger = step.state().ledger();
    Map<String, Pauses.Known> kept = new LinkedHashMap<>(ledger.pauses().known());
    kept.values().removeIf(one -> !one.ended() && !one.signed().isAuthentic(ring));
    int forged = ledger.pauses().known().size() - kept.size();
    if (forged == 0) {
      return step;
    }
    Pauses real = new Pauses(Collections.unmodifiableMap(kept), ledger.pauses().revocations());
    return step.with(step.state().with(ledger.with(real)))
        .effect(
            new Effect.Note(
                true,
                "ignoring %d forged pauses in the log: find out which coordinator and device were stolen, and replace them"
                    .formatted(forged)));
  }

  /**
   * Returns the step with its reply.
   *
   * @throws EvidenceException for the first check that fails
   */
  Step answer(Step step, String from, PauseMessage message, Instant now) {
    if (!Feature.PAUSES.in(ring.formatVersion())) {
      throw new EvidenceException("pause:version", self.name() + " has no record of version 6 yet");
    }
    Pauses pauses = step.state().ledger().pauses();
    if (message instanceof PauseMessage.Hold hold) {
      SignedPause pause = SignedPause.read(hold.pause());
      return confirm(
          pauses.find(pause.id()).isPresent() ? step : hold(step, pause, hold.voucher(), now),
          from,
          pause);
    }
    if (message instanceof PauseMessage.End end) {
      SignedPause pause = SignedPause.read(end.pause());
      boolean ended = pauses.find(pause.id()).filter(Pauses.Known::ended).isPresent();
      return confirm(ended ? step : end(step, pause, end.resumes(), now), from, pause);
    }
    if (message instanceof PauseMessage.AskPauses) {
      List<String> texts = inTurns(pauses.inForce());
      return step.send(
          from,
          DeviceProtocol.enclose(
              new PauseMessage.Pauses(texts, pauses.known().size() - texts.size())));
    }
    throw new RefusalException(
        Refusal.Code.BAD_REQUEST, "message:type", "a reply about pauses is not for a device");
  }

  /** Returns each card's first pause, then each one's second, so that no card fills a list. */
  private static List<String> inTurns(List<SignedPause> pauses) {
    Map<String, Integer> counts = new HashMap<>();
    Map<Integer, List<String>> turns = new TreeMap<>();
    for (SignedPause pause : pauses) {
      int turn = counts.merge(pause.jws().keyId(), 1, Integer::sum);
      turns.computeIfAbsent(turn, first -> new ArrayList<>()).add(pause.text());
    }
    return turns.values().stream().flatMap(List::stream).toList();
  }

  private Step hold(Step step, SignedPause pause, String voucher, Instant now) {
    if (voucher.isEmpty() || ring.policy().kind(pause.pause().person()) != AgentKind.PERSON) {
      var _ = SignedPause.verified(pause.text(), ring, now);
    } else {
      pause.requireAuthentic(ring);
      pause.pause().requireResumable(ring, now);
      PauseReceipt receipt = PauseReceipt.verified(voucher, ring);
      if (receipt.ended() || !receipt.pause().equals(pause.id())) {
        throw new EvidenceException("pause:receipt", "does not confirm this pause");
      }
    }
    pause.requireRoom(
        step.state().ledger().pauses().inForce(),
        pause.verifies(ring, now) ? SignedPause.MAX_PER_CARD : SignedPause.MAX_PER_FORMER_CARD);
    return step.act(new DeviceEvent.PauseNoted(pause, Optional.empty(), 0));
  }

  private Step end(Step step, SignedPause pause, List<String> resumes, Instant now) {
    Resumers resumers = Resumers.of(ring, pause.pause(), now);
    Map<String, String> counting = resumers.counting(pause.id(), resumes);
    if (!resumers.suffice(counting.keySet())) {
      throw new EvidenceException(
          "pause:quorum", counting.keySet() + " are no quorum of key " + resumers.key());
    }
    long cutoff = cutoff(pause, counting.values(), now);
    Step ended = step;
    for (String text : counting.values()) {
      ended = ended.act(new DeviceEvent.PauseNoted(pause, Optional.of(text), cutoff));
    }
    return ended;
  }

  /**
   * Returns the time before which batches and grants end with a pause. The resumers' clocks and
   * this device's cap it, so that a postdated pause cannot end future grants.
   */
  private static long cutoff(SignedPause pause, Collection<String> resumes, Instant now) {
    long resumed = resumes.stream().mapToLong(text -> Resume.read(text).issued()).max().orElse(0);
    long paused = Math.min(pause.pause().issued(), Math.min(resumed, now.getEpochSecond()));
    return Math.max(0, paused - SignedRequest.CLOCK_SKEW_SECONDS);
  }

  private Step confirm(Step step, String to, SignedPause pause) {
    boolean ended = step.state().ledger().pauses().find(pause.id()).orElseThrow().ended();
    String receipt =
        new PauseReceipt(PauseReceipt.VERSION, ring.genesis().hex(), self.name(), pause.id(), ended)
            .sign(self.serial(), bytes -> identity.apply(Octets.of(bytes)).toByteArray());
    return step.send(to, DeviceProtocol.enclose(new PauseMessage.Receipt(receipt)));
  }
}
