package io.countersign.protocol.testing;

import static io.countersign.protocol.testing.TestRing.MAIN;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.ConsentVotes;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A change that ends a key's owner consent, drafted so that the consent follows the record. */
public final class TestConsents {
  public final Configuration next;
  public final OwnerConsent consent;
  public final Jws.Unsigned record;

  private final TestRing made;
  private final Ring ring;

  /** Moves the ring to version 6, and gives its main key owner consent. */
  public TestConsents(TestRing made, Ring ring) {
    this.made = made;
    this.ring = ring;
    TestPeople people = new TestPeople(made);
    people.upgrade(ring, 6);
    people.take(ring, setting(ring, true));
    next = setting(ring, false).configuration(Instant.ofEpochSecond(ring.record().issued()));
    consent = OwnerConsent.needed(ring, next).get(0);
    record = RecordDraft.of(ring, next, Map.of(MAIN, Octets.EMPTY), 6, 1 << 20).unsigned();
  }

  private static RingChange setting(Ring ring, boolean ownerConsent) {
    var key = new AccessPolicy.Key(MAIN, Map.of(), false, false, false, ownerConsent);
    return RingChange.of(ring).policy(policy -> policy.with(key));
  }

  /** Returns a new request for the consent. */
  public SignedRequest request(String requester) {
    SigningRequest asked =
        TestPurposes.request(
                made, MAIN, "admin", consent.title(), consent.unsigned().octets(), Instant.now())
            .request();
    String json =
        new String(Json.write(asked), StandardCharsets.US_ASCII)
            .replace(TestRing.REQUESTER, requester);
    var identity = made.identity(requester);
    return SignedRequest.sign(
        Json.read("request", json.getBytes(StandardCharsets.US_ASCII), SigningRequest.class),
        identity.publicKey().serial(),
        identity::sign);
  }

  /** Returns the key's signature with these devices' votes, as they follow the record. */
  public String suffix(Integer... devices) {
    Integer[] enough =
        IntStream.rangeClosed(1, ring.key(MAIN).orElseThrow().record().threshold())
            .boxed()
            .toArray(Integer[]::new);
    ConsentVotes all = votes(made, ring, request(TestRing.REQUESTER), enough);
    ConsentVotes some =
        new ConsentVotes(
            all.request(),
            all.attempt(),
            all.mode(),
            all.row(),
            all.votes().stream().filter(vote -> List.of(devices).contains(vote.device())).toList());
    Octets signature =
        TestPurposes.sign(made.dealing(MAIN), consent.algorithm(), consent.unsigned());
    return AttachedConsents.suffix(List.of(OwnerConsent.proof(signature, some)));
  }

  /** Returns the votes of devices of the main key for a request. */
  public static ConsentVotes votes(
      TestRing made, Ring ring, SignedRequest request, Integer... devices) {

    Ring.KeySet key = ring.key(MAIN).orElseThrow();
    var sharing = key.sharing(SigningMode.PARALLEL).orElseThrow();
    List<Integer> signers = List.of(devices);
    int row = sharing.phf().rowsSeparating(signers).get(0);
    var header =
        new AttemptPlan(1, SigningMode.PARALLEL, sharing.keyId(), 0, row, signers)
            .header(key, request.request(), request.id());
    List<ConsentVotes.Vote> votes =
        signers.stream()
            .map(index ->
                new ConsentVotes.Vote(
                    index,
                    Octets.of(
                        made.identity("device-" + index)
                            .sign(SignedOctets.vote(header.hash(), index).toByteArray()))))
            .toList();
    return new ConsentVotes(request.jws().text(), 1, "parallel", row, votes);
  }
}
