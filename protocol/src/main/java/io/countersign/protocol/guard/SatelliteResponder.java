package io.countersign.protocol.guard;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The satellite side of the satellite protocol: authenticates devices' polls (questions) and
 * creates answers (I8). It rejects questions from unregistered devices, and replays of a device's
 * last {@link #REMEMBERED} questions. Holds the pairwise secrets until {@link #close}. Not
 * thread-safe.
 */
public final class SatelliteResponder implements AutoCloseable {
  /** Number of nonces kept per device to detect replays. */
  static final int REMEMBERED = 1024;

  private static final byte[] NO_NONCE = new byte[SatelliteFormat.GCM_NONCE];

  private final String satellite;
  private final String serial;
  private final Octets record;
  private final UnaryOperator<byte[]> signer;
  private final SecureRandom random;
  private final PairPeers<Peer> peers = new PairPeers<>();
  private Optional<PeerUpdates> updates = Optional.empty();

  private record Peer(Ring.Party party, DerivedKey pair, Set<Octets> asked)
      implements PairPeers.Peer {
    /** Records a nonce, evicting the oldest if full. Returns false if it was already known. */
    private boolean isNew(Octets nonce) {
      if (!asked.add(nonce)) {
        return false;
      }
      if (asked.size() > REMEMBERED) {
        asked.remove(asked.iterator().next());
      }
      return true;
    }
  }

  /**
   * @param satellite name of this satellite
   * @param serial of its identity key, 32 hex digits
   * @param record hash of the ring's configuration record 0
   * @param signer signs with its identity key: 64 bytes, r || s
   */
  public SatelliteResponder(
      String satellite,
      String serial,
      Octets record,
      UnaryOperator<byte[]> signer,
      SecureRandom random) {
    this.satellite = satellite;
    this.serial = serial;
    this.record = record;
    this.signer = signer;
    this.random = random;
  }

  /**
   * Registers a device.
   *
   * @param pair the pairwise secret; this object takes ownership, and closes it on failure
   * @throws IllegalArgumentException if the device is already registered
   */
  public void add(Ring.Party device, DerivedKey pair) {
    peers.add(new Peer(device, pair, new LinkedHashSet<>()));
  }

  /**
   * Registers the ring's devices, and from now on each that joins it.
   *
   * @param own the satellite's agreement key; the caller keeps ownership
   */
  public void follow(Ring ring, AgreementKey own) {
    updates = Optional.of(new PeerUpdates(ring, Role.DEVICE, own));
    registerNewDevices();
  }

  private void registerNewDevices() {
    updates.ifPresent(devices -> devices.deliver(this::add));
  }

  /** Returns true if a datagram claims to be a question rather than an order, which is text. */
  public static boolean isQuestion(byte[] datagram) {
    return datagram.length >= 2 && datagram[1] == SatelliteFormat.QUESTION_KIND;
  }

  /**
   * Authenticates and parses a question. A rejected question gets no answer.
   *
   * @throws BeatRefused {@code satellite:form}, {@code satellite:source}, {@code satellite:seal} or
   *     {@code satellite:replay}
   */
  public SatelliteQuestion open(byte[] datagram) throws BeatRefused {
    if (datagram.length != SatelliteFormat.QUESTION
        || datagram[0] != SatelliteFormat.VERSION
        || !isQuestion(datagram)) {
      throw new BeatRefused(
          "satellite:form", datagram.length + " bytes that are not a version 2 question");
    }
    registerNewDevices();
    Peer peer = peers.ofSerial(SatelliteFormat.serial(datagram));
    String device = peer.party().name();
    Octets nonce = SatelliteFormat.nonce(datagram);
    try (DerivedKey key =
        SatelliteFormat.questionKey(peer.pair(), nonce, satellite, device, record)) {
      byte[] header = Arrays.copyOf(datagram, SatelliteFormat.HEADER);
      byte[] sealed = Arrays.copyOfRange(datagram, SatelliteFormat.HEADER, datagram.length);
      if (key.open(NO_NONCE, header, sealed).isEmpty()) {
        throw new BeatRefused("satellite:seal", "is not sealed by " + device + " for " + satellite);
      }
    }
    if (!peer.isNew(nonce)) {
      throw new BeatRefused("satellite:replay", "a question of " + device + " was replayed");
    }
    return new SatelliteQuestion(device, nonce);
  }

  /**
   * Creates an answer of 239 bytes, shorter than the question.
   *
   * @param number of the switch order currently applied; 0 if there is none
   * @param head the satellite's log checkpoint
   * @throws IllegalArgumentException if the device is not registered
   */
  public byte[] answer(SatelliteQuestion question, boolean on, long number, HeadStatement head) {
    Peer peer =
        peers
            .named(question.device())
            .orElseThrow(() -> new IllegalArgumentException("no device " + question.device()));
    byte[] word = SatelliteFormat.word(on, number);
    byte[] signature =
        signer.apply(
            SatelliteFormat.signed(satellite, question.device(), record, question.nonce(), word));
    // A repeated question may get two answers under one key, so each answer has its own GCM nonce.
    byte[] fresh = new byte[SatelliteFormat.GCM_NONCE];
    random.nextBytes(fresh);
    byte[] before =
        ByteBuffer.allocate(SatelliteFormat.HEADER + fresh.length)
            .put(SatelliteFormat.header(SatelliteFormat.ANSWER_KIND, serial, question.nonce()))
            .put(fresh)
            .array();
    byte[] plain =
        ByteBuffer.allocate(word.length + signature.length + CheckpointFormat.OCTETS)
            .put(word)
            .put(signature)
            .put(CheckpointFormat.octets(head))
            .array();
    try (DerivedKey key =
        SatelliteFormat.answerKey(
            peer.pair(), question.nonce(), satellite, question.device(), record)) {
      byte[] sealed = key.seal(fresh, before, plain);
      return ByteBuffer.allocate(before.length + sealed.length).put(before).put(sealed).array();
    }
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    peers.close();
  }

  @Override
  public String toString() {
    return "SatelliteResponder[" + satellite + ", redacted]";
  }
}
