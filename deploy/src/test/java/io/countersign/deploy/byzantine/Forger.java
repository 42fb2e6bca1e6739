package io.countersign.deploy.byzantine;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Signs arbitrary values with a device's identity key, as the honest device signs its results. */
final class Forger {
  /** The few requests that all trials share, by their text. */
  private static final Map<String, SignedRequest> REQUESTS = new ConcurrentHashMap<>();

  final Ring ring;
  final String name;
  private final IdentitySigner identity;
  private final Map<Octets, Session> sessions = new HashMap<>();

  /** An attempt that the device was asked to vote for. */
  record Session(SessionHeader header, PublicRecord record, int index, SessionHeader next) {
    /** Returns the base that devices raise to their shares. */
    BigInteger u() {
      return record.base(record.encode(header));
    }

    Octets encoded(BigInteger y) {
      return record.encodeElement(y);
    }
  }

  Forger(Ring ring, String name, IdentitySigner identity) {
    this.ring = ring;
    this.name = name;
    this.identity = identity;
  }

  void prepared(Prepare prepare) {
    SignedRequest request =
        REQUESTS.computeIfAbsent(
            prepare.signedRequest(), text -> SignedRequest.verified(text, ring));
    Ring.KeySet key = ring.key(request.request().key()).orElseThrow();
    SigningMode mode = SigningMode.fromLabel(prepare.plan().mode());
    sessions.put(
        prepare.header(),
        new Session(
            header(prepare.plan(), 0, key, request),
            key.sharing(mode).orElseThrow(),
            key.indexOf(name).orElseThrow(),
            header(prepare.plan(), 1, key, request)));
  }

  private static SessionHeader header(
      DeviceProtocol.Plan plan, int later, Ring.KeySet key, SignedRequest request) {
    return new AttemptPlan(
            plan.attempt() + later,
            SigningMode.fromLabel(plan.mode()),
            new KeyId(plan.keyId()),
            plan.epoch(),
            plan.row(),
            plan.signers())
        .header(key, request.request(), request.id());
  }

  /** Returns the session of a header that the device voted for. */
  Session session(Octets header) {
    Session session = sessions.get(header);
    if (session == null) {
      throw new IllegalStateException(name + " was asked for what it was not prepared for");
    }
    return session;
  }

  /** Signs a partial signature value as belonging to the attempt {@code named}. */
  PartiallySigned partial(SignPartially asked, Octets y, SessionHeader named) {
    Session session = session(asked.header());
    PublicRecord record = session.record();
    Octets signed =
        y.length() == record.modulusOctets()
            ? SignedOctets.partial(
                record, named.hash(), PartialSignature.decode(record, session.index(), y))
            : y;
    return new PartiallySigned(
        asked.request(), asked.attempt(), asked.header(), session.index(), y, sign(signed));
  }

  /** Returns the input of the requested hop. */
  BigInteger input(SignHop asked) {
    Session session = session(asked.header());
    List<DeviceProtocol.Hop> earlier = asked.earlier();
    return earlier.isEmpty()
        ? session.u()
        : new BigInteger(1, earlier.get(earlier.size() - 1).y().toByteArray());
  }

  /**
   * Signs a hop value.
   *
   * @param proof empty if none is required
   * @param named the attempt that the signature refers to
   */
  HopSigned hop(SignHop asked, Octets y, Octets proof, SessionHeader named) {
    Session session = session(asked.header());
    PublicRecord record = session.record();
    Octets signed = y;
    if (y.length() == record.modulusOctets()) {
      Hop hop =
          new Hop(
              asked.earlier().size() + 1,
              session.index(),
              input(asked),
              new BigInteger(1, y.toByteArray()),
              proof.length() == 0
                  ? Optional.empty()
                  : Optional.of(ProofOfCorrectness.decode(record, proof)));
      signed = SignedOctets.hop(record, named.hash(), hop);
    }
    return new HopSigned(
        asked.request(),
        asked.attempt(),
        asked.header(),
        new DeviceProtocol.Hop(session.index(), y, proof, sign(signed)));
  }

  private Octets sign(Octets octets) {
    return Octets.of(identity.sign(octets.toByteArray()));
  }
}
