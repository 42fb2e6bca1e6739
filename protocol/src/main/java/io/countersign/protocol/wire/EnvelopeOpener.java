package io.countersign.protocol.wire;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Authenticates and decrypts incoming envelopes. Before parsing any payload it checks, in order:
 * size, syntax, recipient, sender, the {@link Opening}'s signature, freshness and ordering, and the
 * authentication tag (I8). One instance per party; not thread-safe.
 *
 * <p>A message that fails one of these checks changes no state. Session keys are cached for each
 * sender's current and previous opening, and only after a message under them proved authentic. A
 * forged opening costs one signature verification; a genuine one replayed with altered bytes costs
 * at most two more key agreements.
 *
 * <p>Replay state does not survive a restart, so messages issued before this object was created are
 * rejected. A message of the last {@link EnvelopeSealer#LIFETIME} can still be read twice if its
 * sender's clock is ahead by more than the restart took. That is harmless, because actions are
 * logged and repeats are answered from the log (I6).
 *
 * <p>Secrets: session keys, erased by {@link #close}.
 */
public final class EnvelopeOpener implements AutoCloseable {
  /** Number of sessions cached per sender. */
  static final int SESSIONS_MAX = 2;

  private final String self;
  private final Ring ring;
  private final Set<Role> admitted;
  private final AgreementKey agreement;
  private final Clock clock;

  /** Creation time in epoch milliseconds. Moves back if the clock is later set back. */
  private long began;

  private final Map<String, Position> positions = new HashMap<>();
  private final Map<Octets, Session> sessions = new HashMap<>();
  private final Map<String, Deque<Session>> sessionsBySender = new HashMap<>();

  /**
   * The replay-protection state for one sender.
   *
   * @param issued the latest issue time of any accepted message, on any channel
   * @param channel the channel of the last accepted message
   * @param sequence the highest accepted sequence number on that channel
   */
  private record Position(long issued, String channel, long sequence) {}

  /** A verified opening and its session key. */
  private record Session(
      Octets octets,
      Octets signature,
      Octets salt,
      Opening opening,
      SessionKey key,
      Ring.Party sender) {}

  /** A decrypted message and its authenticated sender. */
  public record Opened(String from, WireMessage message) {}

  /**
   * Creates an opener that rejects messages issued before now.
   *
   * @param ring the ring's current configuration
   * @param admitted the roles from which this party accepts messages
   * @param agreement this party's agreement key; the caller keeps ownership
   */
  public EnvelopeOpener(
      String self, Ring ring, Set<Role> admitted, AgreementKey agreement, Clock clock) {
    this.self = self;
    this.ring = ring;
    this.admitted = Set.copyOf(admitted);
    this.agreement = agreement;
    this.clock = clock;
    this.began = clock.millis();
  }

  /**
   * Authenticates and decrypts an envelope.
   *
   * @throws WireException {@code envelope:size}, {@code envelope:form}, {@code envelope:version},
   *     {@code envelope:to}, {@code envelope:from}, {@code envelope:revoked}, {@code
   *     envelope:epoch}, {@code envelope:signature}, {@code envelope:expired}, {@code
   *     envelope:replay}, {@code envelope:seal}, {@code wire:type}, {@code wire:payload}
   */
  public Opened open(SealedEnvelope sealed) {
    requireSize(sealed);
    Session known = sessions.get(sealed.opening());
    Opening opening = known == null ? wellFormed(sealed) : sameSignature(known, sealed);
    Ring.Party from = listed(opening);
    if (known == null) {
      verify(opening, from, sealed);
    } else {
      requireSameKey(known, from);
    }
    requireFresh(opening, sealed);
    byte[] body = known == null ? openFirst(opening, from, sealed) : decrypted(known, sealed);
    noteOpened(opening, sealed);
    try {
      Body message = Wire.decode("wire:payload", body, Body.class);
      return new Opened(
          opening.from(), Wire.decode(message.type(), message.payload().toByteArray()));
    } catch (WireException e) {
      throw e.sentBy(opening.from());
    }
  }

  private static void requireSize(SealedEnvelope sealed) {
    if (sealed.opening().length() > Opening.MAX_OCTETS
        || sealed.sealed().length() > SealedEnvelope.MAX_OCTETS) {
      throw new WireException(
          "envelope:size",
          "opening of %d bytes, at most %d; message of %d, at most %d"
              .formatted(
                  sealed.opening().length(),
                  Opening.MAX_OCTETS,
                  sealed.sealed().length(),
                  SealedEnvelope.MAX_OCTETS));
    }
    if (sealed.sequence() < 1) {
      throw new WireException("envelope:form", "sequence " + sealed.sequence());
    }
  }

  private Opening wellFormed(SealedEnvelope sealed) {
    Opening opening = Opening.claimedIn(sealed);
    if (opening.v() != Opening.VERSION) {
      throw new WireException(
          "envelope:version", "version " + opening.v() + ", want " + Opening.VERSION);
    }
    requireChannel(opening.channel());
    if (!opening.to().equals(self)) {
      throw new WireException(
          "envelope:to", "is for '" + Name.printable(opening.to()) + "', this is '" + self + "'");
    }
    return opening;
  }

  private static void verify(Opening opening, Ring.Party from, SealedEnvelope sealed) {
    if (opening.epoch() < 0) {
      throw new WireException("envelope:epoch", "sealed under record " + opening.epoch());
    }
    byte[] signed = SessionBinding.signed(sealed.opening());
    if (!from.verify(signed, sealed.signature().toByteArray())) {
      throw new WireException("envelope:signature", "not signed by " + from.name());
    }
  }

  /** Ends a session whose opening was signed with a key that a later record replaced. */
  private static void requireSameKey(Session known, Ring.Party from) {
    Ring.Party then = known.sender();
    if (!then.equals(from) && !then.serial().equals(from.serial())) {
      throw new WireException("envelope:signature", "signed with a former key of " + from.name());
    }
  }

  /** Looks up the sender. Runs for every message, so a revocation also ends existing sessions. */
  private Ring.Party listed(Opening opening) {
    Ring.Party from =
        ring.party(opening.from())
            .filter(p -> admitted.contains(p.role()))
            .orElseThrow(() ->
                new WireException(
                    "envelope:from",
                    "'" + Name.printable(opening.from()) + "' is not a listed sender"));
    if (from.revoked()) {
      throw new WireException("envelope:revoked", from.name() + " is revoked");
    }
    return from;
  }

  /**
   * Requires the cached signature. A sender signs each opening once, so any other is not genuine.
   */
  private static Opening sameSignature(Session known, SealedEnvelope sealed) {
    if (!known.signature().equals(sealed.signature())) {
      throw new WireException(
          "envelope:signature",
          "not the signature that " + known.opening().from() + " made for this session");
    }
    return known.opening();
  }

  private void requireFresh(Opening opening, SealedEnvelope envelope) {
    long now = clock.millis();
    began = Math.min(began, now);
    long lifetime = EnvelopeSealer.LIFETIME.toMillis();
    // This order of comparisons avoids overflow.
    if (now > envelope.expires()
        || envelope.issued() > now + lifetime
        || envelope.issued() < envelope.expires() - lifetime) {
      throw new WireException(
          "envelope:expired",
          "issued " + envelope.issued() + ", expires " + envelope.expires() + ", now " + now);
    }
    if (envelope.issued() < opening.issued()
        || envelope.issued() - EnvelopeSealer.KEY_LIFE.toMillis() >= opening.issued()) {
      throw new WireException(
          "envelope:expired",
          "issued " + envelope.issued() + " under an opening of " + opening.issued());
    }
    if (envelope.issued() < began) {
      throw new WireException(
          "envelope:replay",
          "issued " + envelope.issued() + ", before " + self + " began at " + began);
    }
    Position seen = positions.get(opening.from());
    if (seen != null && !follows(opening, envelope, seen)) {
      throw new WireException(
          "envelope:replay",
          "message "
              + envelope.sequence()
              + " of "
              + opening.from()
              + " was already seen or is out of order");
    }
  }

  /**
   * Returns true if the message is not a replay: on the current channel its sequence number must be
   * higher, and on any other channel its issue time must be later than all accepted so far. The
   * comparison is strict, so a sender that restarts within a millisecond loses that millisecond's
   * messages.
   *
   * <p>Incarnations are ordered by issue time, not start time. Start times are not checked against
   * any clock, so an incarnation that started hours ahead would lock out its successors, whereas an
   * issue time is at most {@link EnvelopeSealer#LIFETIME} ahead. From an earlier incarnation, only
   * an undelivered and unexpired message can still be accepted.
   */
  private static boolean follows(Opening opening, SealedEnvelope envelope, Position seen) {
    return seen.channel().equals(opening.channel())
        ? envelope.sequence() > seen.sequence()
        : envelope.issued() > seen.issued();
  }

  private byte[] openFirst(Opening opening, Ring.Party from, SealedEnvelope sealed) {
    Octets salt = SessionBinding.salt(sealed.opening());
    SessionKey key = agree(opening, from, salt);
    Session session = new Session(sealed.opening(), sealed.signature(), salt, opening, key, from);
    boolean kept = false;
    try {
      byte[] body = decrypted(session, sealed);
      keep(session);
      kept = true;
      return body;
    } finally {
      if (!kept) {
        session.key().close();
      }
    }
  }

  private SessionKey agree(Opening opening, Ring.Party from, Octets salt) {
    try {
      return SessionKey.fromSender(
          agreement,
          opening.key().toByteArray(),
          from.agreement().toByteArray(),
          salt.toByteArray(),
          SessionBinding.info(opening));
    } catch (IllegalArgumentException noPoint) {
      throw new WireException("envelope:form", "the key of the opening is not a point on P-256");
    }
  }

  private static byte[] decrypted(Session session, SealedEnvelope sealed) {
    byte[] associated =
        SessionBinding.associatedData(
            session.salt(),
            session.signature(),
            sealed.sequence(),
            sealed.issued(),
            sealed.expires());
    return session
        .key()
        .open(sealed.sequence(), associated, sealed.sealed().toByteArray())
        .orElseThrow(() ->
            new WireException(
                "envelope:seal",
                "message "
                    + sealed.sequence()
                    + " from "
                    + session.opening().from()
                    + " failed authentication"));
  }

  private void keep(Session session) {
    Deque<Session> own =
        sessionsBySender.computeIfAbsent(session.opening().from(), name -> new ArrayDeque<>());
    own.addFirst(session);
    sessions.put(session.octets(), session);
    while (own.size() > SESSIONS_MAX) {
      Session oldest = own.removeLast();
      sessions.remove(oldest.octets());
      oldest.key().close();
    }
  }

  private void noteOpened(Opening opening, SealedEnvelope envelope) {
    Position seen = positions.get(opening.from());
    long issued = seen == null ? envelope.issued() : Math.max(seen.issued(), envelope.issued());
    positions.put(opening.from(), new Position(issued, opening.channel(), envelope.sequence()));
  }

  private static void requireChannel(String channel) {
    if (!channel.matches("[0-9]{1,15}-[0-9a-f]{16}")) {
      throw new WireException("envelope:form", "channel '" + Name.printable(channel) + "'");
    }
  }

  /** Returns the number of cached session keys. */
  int sessions() {
    return sessions.size();
  }

  /** Erases the session keys. Idempotent; a later message derives its key again. */
  @Override
  public void close() {
    sessions.values().forEach(session -> session.key().close());
    sessions.clear();
    sessionsBySender.clear();
  }
}
