package io.countersign.device.internal.log;

import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.ledger.DeviceEvent.BadMessage;
import io.countersign.device.internal.ledger.DeviceEvent.HandedOut;
import io.countersign.device.internal.ledger.DeviceEvent.HeadSeen;
import io.countersign.device.internal.ledger.DeviceEvent.HopAnswered;
import io.countersign.device.internal.ledger.DeviceEvent.HopStarted;
import io.countersign.device.internal.ledger.DeviceEvent.Omitted;
import io.countersign.device.internal.ledger.DeviceEvent.Proved;
import io.countersign.device.internal.ledger.DeviceEvent.Refused;
import io.countersign.device.internal.ledger.DeviceEvent.Started;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.ledger.Slot;
import io.countersign.device.internal.refusal.Printable;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes a {@link DeviceEvent} as a log entry. The signing actions have these fields:
 *
 * <pre>
 *   vote        attempt header device signature  mode key epoch row signers  signed approvals[] [ringRecord]
 *               [mandate slot slots mandateEnd [entries[]]]
 *   release     attempt header votes[] [entries[]]
 *   hop-start   attempt header position earlier votes[]
 *   hop-answer  attempt device y proof signature
 *   proof       attempt proof
 *   veto        agent signed dissent
 *   revocation  agent certificate revocation
 *   pause       agent pause
 *   resume      agent pause resume cutoff
 *   node-crl    key number digest revoked[] expired[]
 * </pre>
 *
 * The notices are {@code device-started}, {@code refused}, {@code bad-message}, {@code
 * notices-omitted}, {@code sender-locked-out}, {@code node-record-taken}, {@code witness} and
 * {@code fork-seen}. Bytes are lower-case hex, votes {@code DEVICE:HEX}, signers numbers, and
 * {@code signed}, {@code mandate} and {@code approvals} compact JWS. {@link EventReader} decodes
 * the actions.
 */
public final class EventWriter {
  static final String VOTE = "vote";
  static final String HANDOUT = "release";
  static final String ENTRIES = "entries";
  static final String HOP_START = "hop-start";
  static final String HOP_ANSWER = "hop-answer";
  public static final String PROOF = "proof";
  static final String VETO = "veto";
  static final String PAUSE = "pause";
  static final String CUTOFF = "cutoff";
  static final String RESUME = "resume";
  static final String REVOCATION = "revocation";

  /** Release 0.2.0 skips kinds with this prefix, so a device can go back to it. */
  static final String CRL = "node-crl";

  static final String STARTED = "device-started";
  public static final String REFUSED = "refused";
  public static final String BAD_MESSAGE = "bad-message";
  public static final String LOCKED_OUT = "sender-locked-out";
  static final String OMITTED = "notices-omitted";
  public static final String THREAT = "threat";
  public static final String ERASED = "node-guard-erased";

  /** The entry with which a guard begins to arm. */
  public static final String ARMED = "node-guard-armed";

  private static final int REQUEST_OCTETS = 32;

  private EventWriter() {}

  public static LogEntry entry(DeviceEvent record) {
    if (record instanceof DeviceEvent.Vetoed vetoed) {
      return LogEntry.of(
          VETO,
          vetoed.request().hex(),
          Map.of(
              "agent",
              vetoed.person(),
              "signed",
              vetoed.signed().jws().text(),
              "dissent",
              vetoed.dissent()));
    }
    if (record instanceof DeviceEvent.Revoked revoked) {
      return LogEntry.of(
          REVOCATION,
          Map.of(
              "agent",
              revoked.revocation().principal(),
              "certificate",
              revoked.revocation().certificate(),
              REVOCATION,
              revoked.text()));
    }
    if (record instanceof DeviceEvent.PauseNoted noted) {
      return pause(noted);
    }
    if (record instanceof DeviceEvent.CrlNoted noted) {
      return LogEntry.of(
          CRL,
          Map.of(
              "key", noted.key(),
              "number", noted.number().toString(),
              "digest", noted.digest().hex(),
              "revoked", noted.revoked().stream().map(RevokedEntry::text).toList(),
              "expired", noted.expired().stream().map(serial -> serial.toString(16)).toList()));
    }
    if (record instanceof Act act) {
      return actEntry(act);
    }
    if (record instanceof Refused refused) {
      return refused(refused);
    }
    if (record instanceof BadMessage bad) {
      return LogEntry.of(
          BAD_MESSAGE, Map.of("check", bad.check(), "detail", Printable.of(bad.detail())));
    }
    if (record instanceof HeadSeen seen) {
      return seen.finding().entry();
    }
    if (record instanceof DeviceEvent.SenderLockedOut locked) {
      LockedOut out = locked.lockOut();
      return LogEntry.of(
          LOCKED_OUT,
          Map.of("sender", out.sender(), "times", out.times(), "millis", out.leftMillis()));
    }
    if (record instanceof DeviceEvent.RecordTaken taken) {
      return RecordTaker.entry(taken.sequence(), taken.hash());
    }
    if (record instanceof Omitted omitted) {
      return LogEntry.of(OMITTED, new HashMap<>(Map.of("counts", counts(omitted))));
    }
    if (record instanceof Started started) {
      return LogEntry.of(
          STARTED,
          Map.of(
              "engine", started.engine(),
              "eraseGuarantee", started.eraseGuarantee(),
              "keys", started.keys(),
              "problems", started.problems(),
              "ring", started.ring().hex()));
    }
    throw new IllegalStateException("no handler for " + record.getClass().getName());
  }

  private static LogEntry pause(DeviceEvent.PauseNoted noted) {
    Map<String, Object> body =
        new HashMap<>(Map.of("agent", noted.person(), PAUSE, noted.pause().text()));
    noted.resume().ifPresent(text -> body.putAll(Map.of(RESUME, text, CUTOFF, noted.cutoff())));
    return LogEntry.of(noted.resume().isPresent() ? RESUME : PAUSE, body);
  }

  private static LogEntry actEntry(Act act) {
    Map<String, Object> body = new HashMap<>();
    body.put("attempt", act.attempt());
    String kind;
    switch (act) {
      case Voted voted -> {
        kind = VOTE;
        vote(voted, body);
      }
      case HandedOut handedOut -> {
        kind = HANDOUT;
        body.put("header", handedOut.header().toString());
        body.put("votes", votes(handedOut.votes()));
        putEntries(handedOut.entries(), body);
      }
      case HopStarted started -> {
        kind = HOP_START;
        body.put("header", started.header().toString());
        body.put("position", started.position());
        body.put("earlier", started.earlier().hex());
        body.put("votes", votes(started.votes()));
      }
      case HopAnswered answered -> {
        kind = HOP_ANSWER;
        body.put("device", answered.hop().device());
        body.put("y", answered.hop().y().hex());
        body.put("proof", answered.hop().proof().hex());
        body.put("signature", answered.hop().signature().hex());
      }
      case Proved proved -> {
        kind = PROOF;
        body.put("proof", proved.proof().hex());
      }
      default -> throw new IllegalStateException("no handler for " + act.getClass().getName());
    }
    return LogEntry.of(kind, act.request().hex(), body);
  }

  private static void vote(Voted voted, Map<String, Object> body) {
    body.put("header", voted.header().toString());
    body.put("device", voted.index());
    body.put("signature", voted.signature().hex());
    body.put("mode", voted.plan().mode());
    body.put("key", voted.plan().keyId().hex());
    body.put("epoch", voted.plan().epoch());
    body.put("row", voted.plan().row());
    body.put("signers", voted.plan().signers().stream().map(String::valueOf).toList());
    if (voted.ringRecord() > 0) {
      body.put("ringRecord", voted.ringRecord());
    }
    voted.slot().ifPresent(slot -> slot(slot, body));
    body.put("signed", voted.signed().jws().text());
    body.put("approvals", voted.approvals());
  }

  private static void slot(Slot slot, Map<String, Object> body) {
    body.put("mandate", slot.mandate().jws().text());
    body.put("slot", slot.number());
    body.put("slots", slot.count());
    body.put("mandateEnd", slot.notAfter());
    putEntries(slot.entries(), body);
  }

  private static void putEntries(List<String> entries, Map<String, Object> body) {
    if (!entries.isEmpty()) {
      body.put(ENTRIES, entries);
    }
  }

  private static List<String> votes(List<io.countersign.protocol.wire.DeviceProtocol.Vote> votes) {
    return votes.stream().map(vote -> vote.device() + ":" + vote.signature().hex()).toList();
  }

  private static LogEntry refused(Refused refused) {
    Refusal refusal = refused.refusal();
    Map<String, Object> body =
        Map.of(
            "attempt", refused.attempt(),
            "from", refused.from(),
            "type", refused.type(),
            "code", refusal.code().name(),
            "check", refusal.check(),
            "detail", Printable.of(refusal.detail()));
    return refused.request().length() == REQUEST_OCTETS
        ? LogEntry.of(REFUSED, refused.request().hex(), body)
        : LogEntry.of(REFUSED, body);
  }

  private static List<String> counts(Omitted omitted) {
    return omitted.counts().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(entry -> entry.getKey() + "=" + entry.getValue())
        .toList();
  }
}
