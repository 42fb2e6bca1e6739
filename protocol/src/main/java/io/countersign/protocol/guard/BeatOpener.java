package io.countersign.protocol.guard;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Authenticates incoming heartbeat datagrams for one device (I8). {@link Heartbeat} decides whether
 * they are fresh; here, a counter that was already accepted is rejected from the header alone. A
 * forged datagram changes no state, and an authentic but unaccepted one advances only its own
 * incarnation's sequence. Not thread-safe.
 *
 * <p>Secrets, until {@link #close}: the pairwise secrets, the sequence states, and the key of each
 * source's latest incarnation. Other derived keys last for one datagram.
 */
public final class BeatOpener implements AutoCloseable {
  private final String device;
  private final Predicate<String> revoked;
  private final Map<String, SourceState> bySerial = new HashMap<>();
  private Optional<PeerUpdates> updates = Optional.empty();

  /**
   * @param device name of this device
   */
  public BeatOpener(String device) {
    this(device, source -> false);
  }

  /**
   * @param device name of this device
   * @param revoked tests whether a source is revoked; called for each heartbeat
   */
  public BeatOpener(String device, Predicate<String> revoked) {
    this.device = device;
    this.revoked = revoked;
  }

  /**
   * Registers a source, replacing any earlier state for it.
   *
   * @param pair the pairwise secret of source and device; this object takes ownership
   */
  public void add(Ring.Party source, DerivedKey pair) {
    List<SourceState> before =
        bySerial.values().stream()
            .filter(peer ->
                peer.party.name().equals(source.name())
                    || peer.party.serial().equals(source.serial()))
            .toList();
    bySerial.values().removeAll(before);
    before.forEach(SourceState::close);
    bySerial.put(source.serial(), new SourceState(source, pair));
  }

  /**
   * Registers all of a ring's sources, and from now on those that later records add or replace.
   *
   * @param own the device's agreement key, which must stay open until this object is closed
   */
  public void follow(Ring ring, AgreementKey own) {
    updates = Optional.of(new PeerUpdates(ring, Role.HEARTBEAT, own));
    update();
  }

  private void update() {
    updates.ifPresent(peers -> peers.deliver(this::add));
  }

  /**
   * Notes which heartbeats were accepted. Call it with the saved {@link Mark} and after each
   * heartbeat.
   *
   * @param counters the last accepted counter of each source
   */
  public void accepted(Map<String, Long> counters) {
    for (SourceState peer : bySerial.values()) {
      Long counter = counters.get(peer.party.name());
      if (counter != null) {
        peer.accepted(counter);
      }
    }
  }

  /**
   * Authenticates and parses a heartbeat datagram.
   *
   * @throws BeatRefused {@code beat:form}, {@code beat:source}, {@code beat:revoked}, {@code
   *     beat:replay}, {@code beat:seal}, {@code beat:signature} or {@code beat:sequence}
   */
  public Beat open(byte[] datagram) throws BeatRefused {
    SourceState peer = sender(datagram);
    Octets life = life(datagram);
    long counter = counter(datagram);
    if (datagram[1] == Beat.Kind.SIGNED.code() && datagram.length == HeartbeatFormat.SIGNED) {
      return signed(peer, life, counter, datagram);
    }
    if (datagram[1] == Beat.Kind.SEQUENCE.code() && datagram.length == HeartbeatFormat.SEQUENCE) {
      return sequence(peer, life, counter, datagram);
    }
    throw new BeatRefused("beat:form", "kind " + datagram[1] + " in " + datagram.length + " bytes");
  }

  /** Returns true if a datagram claims to be a log checkpoint rather than a heartbeat. */
  public static boolean isHead(byte[] datagram) {
    return datagram.length == HeartbeatFormat.HEAD && datagram[1] == HeartbeatFormat.HEAD_KIND;
  }

  /**
   * Decrypts a source's log checkpoint (I7). Does not verify the checkpoint's own signature.
   *
   * @throws BeatRefused as {@link #open}, including for a replayed datagram
   */
  public HeadStatement head(byte[] datagram) throws BeatRefused {
    SourceState peer = sender(datagram);
    long counter = counter(datagram);
    if (counter <= peer.lastHead) {
      throw new BeatRefused("beat:replay", "a log head of " + peer.party.name() + " was replayed");
    }
    byte[] plain = unsealed(peer, life(datagram), counter, datagram);
    peer.lastHead = counter;
    return CheckpointFormat.read(peer.party.name(), plain);
  }

  /** Looks up the claimed sender from the unencrypted header. */
  private SourceState sender(byte[] datagram) throws BeatRefused {
    if (datagram.length < HeartbeatFormat.HEADER || datagram[0] != HeartbeatFormat.VERSION) {
      throw new BeatRefused(
          "beat:form", datagram.length + " bytes that are not a version 1 heartbeat");
    }
    String serial = HexFormat.of().formatHex(datagram, 2, 2 + HeartbeatFormat.SERIAL);
    update();
    SourceState peer = bySerial.get(serial);
    if (peer == null) {
      throw new BeatRefused("beat:source", "serial " + serial);
    }
    if (revoked.test(peer.party.name())) {
      throw new BeatRefused("beat:revoked", peer.party.name() + " is revoked");
    }
    long counter = counter(datagram);
    if (counter <= peer.last) {
      throw new BeatRefused(
          "beat:replay", "counter " + counter + " of " + peer.party.name() + ", had " + peer.last);
    }
    return peer;
  }

  private static Octets life(byte[] datagram) {
    int from = 2 + HeartbeatFormat.SERIAL;
    return Octets.of(Arrays.copyOfRange(datagram, from, from + HeartbeatFormat.LIFE));
  }

  private static long counter(byte[] datagram) {
    return ByteBuffer.wrap(datagram).getLong(HeartbeatFormat.HEADER - Long.BYTES);
  }

  private byte[] unsealed(SourceState peer, Octets life, long counter, byte[] datagram)
      throws BeatRefused {
    String source = peer.party.name();
    byte[] header = Arrays.copyOf(datagram, HeartbeatFormat.HEADER);
    byte[] sealed = Arrays.copyOfRange(datagram, HeartbeatFormat.HEADER, datagram.length);
    DerivedKey known = life.equals(peer.sealingLife) ? peer.sealing : null;
    DerivedKey key =
        known == null ? HeartbeatFormat.sealingKey(peer.pair, life, source, device) : known;
    boolean kept = known != null;
    Optional<byte[]> opened;
    try {
      opened = key.open(HeartbeatFormat.nonce(counter), header, sealed);
      if (!kept && opened.isPresent()) {
        peer.sealedUnder(life, key);
        kept = true;
      }
    } finally {
      if (!kept) {
        key.close();
      }
    }
    return opened.orElseThrow(
        () -> new BeatRefused("beat:seal", "is not sealed by " + source + " for " + device));
  }

  private Beat signed(SourceState peer, Octets life, long counter, byte[] datagram)
      throws BeatRefused {
    String source = peer.party.name();
    byte[] header = Arrays.copyOf(datagram, HeartbeatFormat.HEADER);
    byte[] plain = unsealed(peer, life, counter, datagram);
    byte[] body = Arrays.copyOf(plain, HeartbeatFormat.BODY);
    byte[] signature = Arrays.copyOfRange(plain, HeartbeatFormat.BODY, plain.length);
    if (!peer.party.verify(HeartbeatFormat.signed(source, device, header, body), signature)) {
      throw new BeatRefused("beat:signature", "is not signed by " + source);
    }
    return beat(peer, Beat.Kind.SIGNED, life, counter, body);
  }

  private Beat sequence(SourceState peer, Octets life, long counter, byte[] datagram)
      throws BeatRefused {
    requirePass(peer, life, datagram);
    boolean known = life.equals(peer.life);
    long position = ByteBuffer.wrap(datagram).getLong(HeartbeatFormat.HEADER);
    if (position < 0 || known && position < peer.position) {
      throw new BeatRefused(
          "beat:sequence",
          "position " + position + ", expected " + (known ? peer.position : 0) + " or more");
    }
    try (DerivedKey chain = chainAt(peer, life, position)) {
      int end = datagram.length - HeartbeatFormat.PASS - HeartbeatFormat.VALUE;
      byte[] value = Arrays.copyOfRange(datagram, end, end + HeartbeatFormat.VALUE);
      if (!MessageDigest.isEqual(value, HmacRatchet.value(chain, Arrays.copyOf(datagram, end)))) {
        throw new BeatRefused(
            "beat:sequence", "not the value of " + peer.party.name() + " at " + position);
      }
      peer.expect(life, counter, position + 1, HmacRatchet.next(chain));
    }
    int body = HeartbeatFormat.HEADER + Long.BYTES;
    return beat(
        peer,
        Beat.Kind.SEQUENCE,
        life,
        counter,
        Arrays.copyOfRange(datagram, body, body + HeartbeatFormat.BODY));
  }

  /**
   * Checks the pass, at constant cost, so that only the real source can make the device walk a
   * chain.
   */
  private void requirePass(SourceState peer, Octets life, byte[] datagram) throws BeatRefused {
    int end = datagram.length - HeartbeatFormat.PASS;
    byte[] pass = Arrays.copyOfRange(datagram, end, datagram.length);
    try (DerivedKey key = HeartbeatFormat.passKey(peer.pair, life, peer.party.name(), device)) {
      if (!MessageDigest.isEqual(pass, HeartbeatFormat.pass(key, Arrays.copyOf(datagram, end)))) {
        throw new BeatRefused("beat:seal", "is not of " + peer.party.name() + " for " + device);
      }
    }
  }

  /**
   * Returns the chain state at a position, continuing from the peer's state if that is earlier in
   * the same segment. The caller closes it.
   */
  private DerivedKey chainAt(SourceState peer, Octets life, long position) {
    long segment = position - position % HmacRatchet.SEGMENT;
    DerivedKey known = peer.chain;
    if (known != null && life.equals(peer.life) && peer.position > segment) {
      return HmacRatchet.walk(known.copy(), position - peer.position);
    }
    try (DerivedKey key = HeartbeatFormat.sequenceKey(peer.pair, life, peer.party.name(), device)) {
      return HmacRatchet.walk(HmacRatchet.begin(key, segment), position - segment);
    }
  }

  private static Beat beat(
      SourceState peer, Beat.Kind kind, Octets life, long counter, byte[] body) {
    ByteBuffer in = ByteBuffer.wrap(body);
    long epoch = in.getLong();
    long issued = in.getLong();
    byte[] software = new byte[HeartbeatFormat.HASH];
    in.get(software);
    return new Beat(peer.party.name(), kind, life, counter, epoch, issued, Octets.of(software));
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    updates = Optional.empty();
    bySerial.values().forEach(SourceState::close);
    bySerial.clear();
  }

  @Override
  public String toString() {
    return "BeatOpener[" + device + ", redacted]";
  }
}
