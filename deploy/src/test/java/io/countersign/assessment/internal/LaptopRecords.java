package io.countersign.assessment.internal;

import io.countersign.agent.Card;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Signs the records of a 2-of-3 ring of laptops. Dee has a card, and no laptop. */
public final class LaptopRecords {
  public static final List<Laptop> LAPTOPS = Stream.of("ada", "bo", "cy").map(Laptop::of).toList();

  private final SiteRecords records = new SiteRecords();

  /** Returns the ring. It begins as one of sites, because only those records can be made here. */
  public Ring founded() {
    Ring ring = records.change(records.founded(), "add laptops", this::addLaptops);
    List<String> devices = LAPTOPS.stream().map(Laptop::name).toList();
    for (String key : SiteRecords.KEYS) {
      ring =
          records.commit(
              records.change(
                  ring,
                  "move " + key,
                  was ->
                      SiteRecords.order(was)
                          .reshare(was.key(key).orElseThrow(), 2, devices)
                          .change()),
              key);
    }
    return records.change(ring, "retire sites", LaptopRecords::retireSites);
  }

  private RingChange addLaptops(Ring ring) {
    RingChange change = RingChange.of(ring);
    for (Laptop laptop : LAPTOPS) {
      parties(laptop).forEach(change::put);
      change.policy(policy ->
          policy.with(
              new AccessPolicy.Requester(laptop.requester(), laptop.holder(), SiteRecords.KEYS)));
    }
    return change;
  }

  private static RingChange retireSites(Ring ring) {
    RingChange change = RingChange.of(ring).revoke(TestRing.COORDINATOR).revoke(TestRing.REQUESTER);
    SiteRecords.SITES.forEach(site -> change.retire(site).revoke(site + RingSites.SOURCE_SUFFIX));
    return change;
  }

  /** Returns the entries of a laptop's parties, with new keys. */
  public List<RingRecord.PartyEntry> parties(Laptop laptop) {
    return laptop.seats().stream()
        .map(seat -> SiteRecords.placed(records.keysOf(seat.name()), seat.kind(), seat.address()))
        .toList();
  }

  /** Returns the identity key of a laptop's requester. */
  public IdentitySigner requesterOf(Laptop laptop) {
    return records.identityOf(laptop.requester());
  }

  /** Returns the card of a laptop's holder. */
  public Card cardOf(Laptop laptop) {
    return Card.of(laptop.holder(), records.cardOf(laptop.holder()));
  }

  /** Returns the ring after a change, which the real rules for records must accept. */
  public Ring change(Ring ring, String label, Function<Ring, RingChange> draft) {
    return records.change(ring, label, draft);
  }
}
