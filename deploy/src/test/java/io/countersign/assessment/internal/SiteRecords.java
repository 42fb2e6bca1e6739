package io.countersign.assessment.internal;

import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Signs the records of a ring of sites. Each is made once, because many cases share a history. */
public final class SiteRecords {
  public static final List<String> SITES = List.of("fra", "ams", "par");
  static final List<String> KEYS = List.of(TestRing.MAIN, RingRecord.SWA);

  private final TestRing made = TestRing.shared(2, 3);
  private final Instant start = Instant.now();
  private final TestPeople people = new TestPeople(made);
  private final TestResharing resharing = new TestResharing(made);
  private final Map<List<Object>, Ring> successors = new HashMap<>();
  private final Map<List<Object>, PublicRecord> sharings = new HashMap<>();
  private final Map<String, RingRecord.PartyEntry> newcomers = new HashMap<>();
  private final Map<Octets, IdentitySigner> continuity = new HashMap<>();
  private final Map<List<Object>, String> tags = new HashMap<>();
  private final Map<List<Object>, String> receipts = new HashMap<>();
  private final Map<List<Object>, CopyReceipts> collected = new HashMap<>();

  /** Returns a 2-of-3 ring of four people, whose coordinator is at the first site. */
  public Ring founded() {
    Ring ring =
        after(
            made.freshRing(),
            "found",
            next -> {
              people.take(
                  next, people.handOver(next, "ada", "bo", "cy", "dee").revoke(TestRing.VISITOR));
              people.upgrade(next, 6);
              RingRecord.PartyEntry hub =
                  next.record().parties().stream()
                      .filter(one -> one.name().equals(TestRing.COORDINATOR))
                      .findFirst()
                      .orElseThrow();
              people.take(
                  next, RingChange.of(next).put(placed(hub, Role.COORDINATOR, "fra.example:7103")));
            });
    for (String site : SITES) {
      ring = withSite(ring, site, site + ".example");
    }
    for (String key : KEYS) {
      ring =
          commit(
              change(
                  ring,
                  "move " + key,
                  was -> order(was).reshare(was.key(key).orElseThrow(), 2, SITES).change()),
              key);
    }
    return change(
        ring,
        "retire",
        was -> RingChange.of(was).retire("device-1").retire("device-2").retire("device-3"));
  }

  /** Returns the date of a record. They are far enough apart for backups to follow each. */
  Instant time(long record) {
    return start.plus(Duration.ofMinutes(5 * record));
  }

  public static Order order(Ring ring) {
    return new Order(ring, HolderSettings.DEFAULT);
  }

  Ring withSite(Ring ring, String site, String host) {
    String source = site + RingSites.SOURCE_SUFFIX;
    return change(
        ring,
        "add " + site + " at " + host,
        was ->
            clearing(was, host)
                .put(
                    placed(
                        newcomers.computeIfAbsent(site, resharing::newDevice),
                        Role.DEVICE,
                        host + ":7100"))
                .put(
                    placed(
                        newcomers.computeIfAbsent(source, resharing::newDevice),
                        Role.HEARTBEAT,
                        host + ":7102"))
                .guard(guard(site)));
  }

  /** Returns the ring with a coordinator at each further site. */
  public Ring withCoordinators(Ring ring) {
    return change(
        ring,
        "add coordinators",
        was -> {
          RingChange change = RingChange.of(was);
          for (String site : SITES.subList(1, SITES.size())) {
            change.put(
                placed(
                    newcomers.computeIfAbsent(
                        site + RingSites.COORDINATOR_SUFFIX, resharing::newDevice),
                    Role.COORDINATOR,
                    site + ".example:7103"));
          }
          return change;
        });
  }

  /** Returns a new party's keys, which are the same at each call. */
  RingRecord.PartyEntry keysOf(String party) {
    return newcomers.computeIfAbsent(party, resharing::newDevice);
  }

  /** Returns the identity key of a party from {@link #keysOf}. */
  IdentitySigner identityOf(String party) {
    return resharing.identity(party);
  }

  KeyPair cardOf(String person) {
    return people.card(person);
  }

  /** Retires the site that a host has. */
  private static RingChange clearing(Ring ring, String host) {
    RingChange change = RingChange.of(ring);
    ring.inForce(Role.DEVICE).stream()
        .filter(one -> one.address().startsWith(host))
        .forEach(old -> change.retire(old.name()).revoke(old.name() + RingSites.SOURCE_SUFFIX));
    return change;
  }

  private static GuardPolicy guard(String site) {
    return GuardPolicy.of(
        site,
        new HeartbeatPolicy(
            1,
            List.of(site + RingSites.SOURCE_SUFFIX),
            Duration.ofMinutes(1),
            HeartbeatPolicy.NEVER));
  }

  static RingRecord.PartyEntry placed(RingRecord.PartyEntry keys, Role role, String address) {
    return new RingRecord.PartyEntry(
        keys.name(),
        role.label(),
        address,
        keys.identity(),
        keys.agreement(),
        keys.tls(),
        "",
        false);
  }

  /**
   * Returns the ring after a change, which the real rules for records must accept.
   *
   * @param label tells this change from all others of the same ring
   */
  Ring change(Ring ring, String label, Function<Ring, RingChange> draft) {
    return after(
        ring,
        label,
        next -> {
          RingChange change = draft.apply(next);
          if (!change.changesNothing()) {
            resharing.take(next, TestPeople.draft(next, change, time(next.sequence() + 1)));
          }
        });
  }

  /** Returns the ring after a key's ordered resharing, which all new holders acknowledge. */
  Ring commit(Ring ring, String key) {
    return after(
        ring,
        "commit " + key,
        next -> {
          ReshareOrder order = ReshareOrder.pending(next, key, Instant.now()).orElseThrow();
          PublicRecord shared =
              sharings.computeIfAbsent(
                  List.of(order.source().keyId(), order.threshold()),
                  same -> resharing.run(order).shared());
          var commit =
              new AutomaticDrafts.Commit(order, shared, acknowledgements(next, order, shared));
          resharing.take(
              next, resharing.draft(next, List.of(commit), List.of(), time(next.sequence() + 1)));
        });
  }

  private Map<String, Octets> acknowledgements(Ring ring, ReshareOrder order, PublicRecord shared) {
    Map<String, Octets> all = new LinkedHashMap<>();
    for (KeyRecord.Device device : order.devices()) {
      IdentitySigner fresh = IdentitySigner.fromPem(P256Keys.generate().pkcs8Pem());
      Octets key = Octets.of(fresh.publicKey().spki());
      continuity.put(key, fresh);
      all.put(device.name(), key);
    }
    Octets list = ContinuityKeys.list(all.values().stream().map(Optional::of).toList());
    all.replaceAll((device, key) -> {
      UnaryOperator<Octets> identity = signer(resharing.identity(device));
      return ContinuityKeys.naming(
          order.acknowledgement(order.keyRecord(shared), device),
          key,
          list,
          KeyEpochs.continuityKey(ring, order.name(), device)
              .map(continuity::get)
              .map(last -> ContinuityKeys.both(identity, signer(last)))
              .orElse(identity));
    });
    return all;
  }

  private static UnaryOperator<Octets> signer(IdentitySigner key) {
    return text -> Octets.of(key.sign(text.toByteArray()));
  }

  /** Returns the receipts with a further one of a copy's party. */
  CopyReceipts withReceipt(
      CopyReceipts known, Ring ring, Custody.Copy copy, String text, Instant time) {
    String receipt =
        receipts.computeIfAbsent(
            List.of(ring.sequence(), copy.id(), text, time),
            same ->
                CopyReceipt.sign(
                    ring, copy.id(), text, copy.party(), resharing.identity(copy.party()), time));
    return collected.computeIfAbsent(
        List.of(known.texts(), receipt), same -> known.with(ring, List.of(receipt)));
  }

  String tag(Ring ring, Custody.Copy copy) {
    return tags.computeIfAbsent(
        List.of(ring.hash(), copy.id()), same -> CopyEntries.contentTag(ring, copy));
  }

  private Ring after(Ring ring, String label, Consumer<Ring> records) {
    return successors.computeIfAbsent(
        List.of(ring.hash(), label),
        same -> {
          Ring next = ring.snapshot();
          records.accept(next);
          return next;
        });
  }
}
