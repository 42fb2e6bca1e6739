package io.countersign.protocol.guard;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The device side of the satellite protocol: creates polls (questions) and authenticates that
 * answers come from a registered satellite, for this device and ring (I8). The caller checks that
 * the nonce is outstanding. Holds the pairwise secrets until {@link #close}. Not thread-safe.
 */
public final class SatelliteAsker implements AutoCloseable {
  private static final byte[] NO_NONCE = new byte[SatelliteFormat.GCM_NONCE];

  private final String device;
  private final String serial;
  private final Octets record;
  private final Predicate<String> revoked;
  private final PairPeers<Peer> peers = new PairPeers<>();
  private Optional<PeerUpdates> updates = Optional.empty();

  private record Peer(Ring.Party party, DerivedKey pair) implements PairPeers.Peer {}

  /**
   * @param device name of this device
   * @param serial of its identity key, 32 hex digits
   * @param record hash of the ring's configuration record 0
   * @param revoked tests whether a satellite is revoked; called for each answer
   */
  public SatelliteAsker(String device, String serial, Octets record, Predicate<String> revoked) {
    this.device = device;
    this.serial = serial;
    this.record = record;
    this.revoked = revoked;
  }

  /**
   * Registers a satellite.
   *
   * @param pair the pairwise secret; this object takes ownership, and closes it on failure
   * @throws IllegalArgumentException if the satellite is already registered
   */
  public void add(Ring.Party satellite, DerivedKey pair) {
    peers.add(new Peer(satellite, pair));
  }

  /**
   * Registers all of a ring's satellites, and from now on those that later records add or replace.
   *
   * @param own the device's agreement key, which must stay open until this object is closed
   */
  public void follow(Ring ring, AgreementKey own) {
    updates = Optional.of(new PeerUpdates(ring, Role.SATELLITE, own));
    update();
  }

  private void update() {
    updates.ifPresent(all -> all.deliver((party, pair) -> peers.replace(new Peer(party, pair))));
  }

  /** Returns true if a datagram claims to be a satellite's answer rather than a heartbeat. */
  public static boolean isAnswer(byte[] datagram) {
    return datagram.length >= 2 && datagram[1] == SatelliteFormat.ANSWER_KIND;
  }

  /**
   * Creates a 240-byte question.
   *
   * @param nonce 16 fresh random bytes
   * @throws IllegalArgumentException if the satellite is not registered or the nonce has another
   *     length
   */
  public byte[] ask(String satellite, Octets nonce) {
    if (nonce.length() != SatelliteFormat.NONCE) {
      throw new IllegalArgumentException("a nonce of " + nonce.length() + " bytes");
    }
    update();
    Peer peer =
        peers
            .named(satellite)
            .orElseThrow(() -> new IllegalArgumentException("no satellite '" + satellite + "'"));
    byte[] header = SatelliteFormat.header(SatelliteFormat.QUESTION_KIND, serial, nonce);
    try (DerivedKey key =
        SatelliteFormat.questionKey(peer.pair(), nonce, satellite, device, record)) {
      byte[] sealed = key.seal(NO_NONCE, header, new byte[SatelliteFormat.PADDING]);
      return ByteBuffer.allocate(header.length + sealed.length).put(header).put(sealed).array();
    }
  }

  /**
   * Authenticates and parses an answer.
   *
   * @throws BeatRefused {@code satellite:form}, {@code satellite:source}, {@code
   *     satellite:revoked}, {@code satellite:seal} or {@code satellite:signature}
   */
  public SatelliteAnswer open(byte[] datagram) throws BeatRefused {
    if (datagram.length != SatelliteFormat.ANSWER
        || datagram[0] != SatelliteFormat.VERSION
        || !isAnswer(datagram)) {
      throw new BeatRefused(
          "satellite:form", datagram.length + " bytes that are not a version 2 answer");
    }
    update();
    Peer peer = peers.ofSerial(SatelliteFormat.serial(datagram));
    String satellite = peer.party().name();
    if (revoked.test(satellite)) {
      throw new BeatRefused("satellite:revoked", satellite + " is revoked");
    }
    Octets nonce = SatelliteFormat.nonce(datagram);
    int sealed = SatelliteFormat.HEADER + SatelliteFormat.GCM_NONCE;
    Optional<byte[]> opened;
    try (DerivedKey key =
        SatelliteFormat.answerKey(peer.pair(), nonce, satellite, device, record)) {
      opened =
          key.open(
              Arrays.copyOfRange(datagram, SatelliteFormat.HEADER, sealed),
              Arrays.copyOf(datagram, sealed),
              Arrays.copyOfRange(datagram, sealed, datagram.length));
    }
    byte[] plain =
        opened.orElseThrow(() ->
            new BeatRefused("satellite:seal", "is not sealed by " + satellite + " for " + device));
    byte[] word = Arrays.copyOf(plain, SatelliteFormat.WORD);
    int head = SatelliteFormat.WORD + SatelliteFormat.SIGNATURE;
    byte[] signature = Arrays.copyOfRange(plain, SatelliteFormat.WORD, head);
    byte[] signed = SatelliteFormat.signed(satellite, device, record, nonce, word);
    if (!peer.party().verify(signed, signature)) {
      throw new BeatRefused("satellite:signature", "is not signed by " + satellite);
    }
    if (word[0] != 0 && word[0] != 1) {
      throw new BeatRefused(
          "satellite:form", "the on/off flag from " + satellite + " is " + word[0]);
    }
    return new SatelliteAnswer(
        satellite,
        nonce,
        word[0] == 1,
        ByteBuffer.wrap(word).getLong(1),
        CheckpointFormat.read(satellite, Arrays.copyOfRange(plain, head, plain.length)));
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    updates = Optional.empty();
    peers.close();
  }

  @Override
  public String toString() {
    return "SatelliteAsker[" + device + ", redacted]";
  }
}
