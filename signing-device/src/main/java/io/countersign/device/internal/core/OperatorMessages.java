package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.ledger.DeviceEvent.BadMessage;
import io.countersign.device.internal.ledger.DeviceEvent.HeadSeen;
import io.countersign.device.internal.ledger.DeviceEvent.HopStarted;
import io.countersign.device.internal.ledger.DeviceEvent.Omitted;
import io.countersign.device.internal.ledger.DeviceEvent.Refused;
import io.countersign.device.internal.ledger.DeviceEvent.Started;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.refusal.Printable;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import java.util.Locale;

/** Formats an audit event as a line for the operator log. */
public final class OperatorMessages {
  private OperatorMessages() {}

  public static Effect.Note of(DeviceEvent record) {
    if (record instanceof DeviceEvent.Vetoed vetoed) {
      return new Effect.Note(
          true, "request " + vetoed.request() + ": vetoed by " + vetoed.person());
    }
    if (record instanceof DeviceEvent.Revoked revoked) {
      return new Effect.Note(
          false,
          "delegation " + revoked.request() + ": revoked by " + revoked.revocation().principal());
    }
    if (record instanceof DeviceEvent.PauseNoted noted) {
      Pause pause = noted.pause().pause();
      return noted.resume().isEmpty()
          ? new Effect.Note(true, pause.describe())
          : new Effect.Note(false, noted.person() + " resumed " + pause.target());
    }
    if (record instanceof DeviceEvent.CrlNoted noted) {
      return new Effect.Note(
          false,
          "CRLs of key %s: %d more revocations, %d expired"
              .formatted(noted.key(), noted.revoked().size(), noted.expired().size()));
    }
    if (record instanceof Act act) {
      return new Effect.Note(
          false, "request " + act.request() + " attempt " + act.attempt() + ": " + what(act));
    }
    if (record instanceof Refused refused) {
      return new Effect.Note(true, refused(refused));
    }
    if (record instanceof BadMessage bad) {
      return new Effect.Note(true, "a message was dropped: " + Printable.of(bad.detail()));
    }
    if (record instanceof HeadSeen seen) {
      return new Effect.Note(seen.finding().alarm(), seen.finding().text());
    }
    if (record instanceof DeviceEvent.SenderLockedOut locked) {
      LockedOut out = locked.lockOut();
      return new Effect.Note(
          true,
          "ALARM: %s is locked out for %d s, lock-out number %d: its messages failed too many checks"
              .formatted(out.sender(), out.leftMillis() / 1000, out.times()));
    }
    if (record instanceof DeviceEvent.RecordTaken taken) {
      return new Effect.Note(
          false, "record " + taken.sequence() + " of the ring takes effect: " + taken.hash());
    }
    if (record instanceof Omitted omitted) {
      return new Effect.Note(true, "more refusals and dropped messages: " + omitted.counts());
    }
    if (record instanceof Started started) {
      return new Effect.Note(
          false,
          "shares of "
              + started.keys()
              + " in engine "
              + started.engine()
              + (started.eraseGuarantee() ? "" : ", no erase guarantee"));
    }
    throw new IllegalStateException("no handler for " + record.getClass().getName());
  }

  private static String what(Act act) {
    if (act instanceof Voted voted) {
      return "voted, " + voted.plan().mode() + ", signers " + voted.plan().signers();
    }
    if (act instanceof DeviceEvent.HandedOut) {
      return "releases its partial signature";
    }
    if (act instanceof HopStarted started) {
      return "begins hop " + started.position();
    }
    if (act instanceof DeviceEvent.HopAnswered) {
      return "releases its hop";
    }
    if (act instanceof DeviceEvent.Proved) {
      return "releases its proof";
    }
    throw new IllegalStateException("no handler for " + act.getClass().getName());
  }

  private static String refused(Refused refused) {
    return "request "
        + refused.request()
        + " attempt "
        + refused.attempt()
        + ": refuses "
        + refused.type().toLowerCase(Locale.ROOT)
        + " of "
        + refused.from()
        + ": "
        + refused.refusal().check()
        + ": "
        + refused.refusal().detail();
  }
}
