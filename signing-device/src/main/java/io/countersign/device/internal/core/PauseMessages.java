package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.Pauses;
import io.countersign.device.internal.refusal.RefusalException;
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
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Handles a signing device's messages that start, end or list pauses (orders to stop signing). The
 * device verifies the signatures in them, and does not trust the sender. A receipt is sent only
 * after its audit log entry is written (invariant I7).
 */
record PauseMessages(Ring ring, Ring.Party self, UnaryOperator<Octets> identity) {
  /** Caps the pauses taken on another device's receipt, since that device could invent cards. */
  private static final int VOUCHED_MAX = 1_000;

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
      List<String> texts = pauses.inForce().stream().map(SignedPause::text).toList();
      return step.send(
          from,
          DeviceProtocol.enclose(
              new PauseMessage.Pauses(texts, pauses.known().size() - texts.size())));
    }
    throw new RefusalException(
        Refusal.Code.BAD_REQUEST, "message:type", "a reply about pauses is not for a device");
  }

  private Step hold(Step step, SignedPause pause, String voucher, Instant now) {
    List<SignedPause> inForce = step.state().ledger().pauses().inForce();
    if (voucher.isEmpty() || inForce.size() >= VOUCHED_MAX) {
      SignedPause unused = SignedPause.verified(pause.text(), ring, now);
    } else {
      PauseReceipt receipt = PauseReceipt.verified(voucher, ring);
      if (receipt.ended() || !receipt.pause().equals(pause.id())) {
        throw new EvidenceException("pause:receipt", "does not confirm this pause");
      }
    }
    pause.requireRoom(inForce);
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
