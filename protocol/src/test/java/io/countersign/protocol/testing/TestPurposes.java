package io.countersign.protocol.testing;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.KeyRevision;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Requests with any purpose, and changes of the purposes of a {@link TestRing}'s keys. */
public final class TestPurposes {
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  private TestPurposes() {}

  /** Gives the key {@code main} other purposes, by the ring's next record. */
  public static void revise(TestRing made, Ring ring, boolean digestOnly, String... purposes) {
    KeyRevision revision =
        KeyRevision.of(
            ring.key(TestRing.MAIN).orElseThrow(), Purposes.of(List.of(purposes)), digestOnly);
    Octets signature = sign(made.dealing(TestRing.MAIN), RS256, revision.unsigned());
    made.take(ring, RingChange.of(ring).reviseKey(revision, signature));
  }

  public static Octets sign(Dealing key, SignatureAlgorithm algorithm, Jws.Unsigned input) {
    return new FirstSignature(key, Engines.best(), new SecureRandom())
        .sign(algorithm, input.octets())
        .octets();
  }

  /** A request with its content enclosed. */
  public static SignedRequest request(
      TestRing made, String key, String purpose, String name, byte[] content, Instant now) {
    SigningRequest r = made.request(content, RS256, "parallel", now).request();
    var signer = made.identity(TestRing.REQUESTER);
    return SignedRequest.sign(
        new SigningRequest(
            r.v(),
            key,
            purpose,
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            name,
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce()),
        signer.publicKey().serial(),
        signer::sign);
  }

  /** Adds a key of purpose admin beside swa, as a stored record can have it. */
  public static void addSecondAdminKey(TestRing made, Ring ring, String name) {
    FurtherKey key = FurtherKey.of(ring, name, Purposes.ADMIN);
    var asking = made.identity(TestRing.REQUESTER);
    Jws signed =
        Jws.sign(
            "ES256",
            KeyRecord.TYPE,
            asking.publicKey().serial(),
            Json.write(key.record()),
            asking::sign);
    RingRecord last = ring.record();
    List<RingRecord.KeyEntry> keys = new ArrayList<>(last.keys());
    keys.add(
        new RingRecord.KeyEntry(
            signed.text(), List.of(PublicRecordEntry.of(key.shared())), key.receipts(made), false));
    List<RingRecord.AgentEntry> agents =
        last.agents().stream()
            .map(a ->
                new RingRecord.AgentEntry(
                    a.name(),
                    a.device(),
                    a.node(),
                    a.userKey(),
                    a.notAfter(),
                    a.revoked(),
                    Stream.concat(a.keys().stream(), Stream.of(name)).toList()))
            .toList();
    RingRecord next =
        new RingRecord(
            1,
            last.ring(),
            last.sequence() + 1,
            ring.hash().hex(),
            last.issued(),
            last.parties(),
            agents,
            keys,
            last.guards());
    Jws.Unsigned unsigned = RingChange.unsigned(ring, next);
    ring.take(ring.next(unsigned.with(made.swaSigner().sign(unsigned.octets())).text()));
  }
}
