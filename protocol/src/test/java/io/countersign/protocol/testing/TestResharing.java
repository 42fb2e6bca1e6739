package io.countersign.protocol.testing;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SubShares;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reshares the keys of a {@link TestRing} in memory, with the real arithmetic and no actors. */
public final class TestResharing {
  private final TestRing made;
  private final Map<String, IdentitySigner> newcomers = new HashMap<>();
  private final Map<KeyId, Map<Integer, KeyShare>> shares = new HashMap<>();
  private final Map<KeyId, Map<Integer, SecretList>> rows = new HashMap<>();

  public TestResharing(TestRing made) {
    this.made = made;
  }

  /** Returns the entry of a new device, whose identity key this object keeps. */
  public RingRecord.PartyEntry newDevice(String name) {
    IdentitySigner identity = IdentitySigner.fromPem(P256Keys.generate().pkcs8Pem());
    newcomers.put(name, identity);
    return new RingRecord.PartyEntry(
        name,
        Role.DEVICE.label(),
        "127.0.0.1:" + (26000 + newcomers.size()),
        Octets.of(identity.publicKey().spki()).hex(),
        Octets.of(AgreementKey.fresh().spki()).hex(),
        TestCertificates.selfSigned(name).hex(),
        "",
        false);
  }

  /** Returns the identity key of an original party or a new device. */
  public IdentitySigner identity(String party) {
    IdentitySigner added = newcomers.get(party);
    return added == null ? made.identity(party) : added;
  }

  /** Makes the shares of an added key available. */
  public void use(FurtherKey key) {
    PublicRecord sharing = key.shared();
    Map<Integer, KeyShare> held = new HashMap<>();
    for (int index = 1; index <= sharing.threshold().n(); index++) {
      held.put(index, key.dealing().share(sharing.family(), index).load(Engines.best()));
    }
    shares.put(sharing.keyId(), held);
  }

  /** Returns a share of any epoch. The caller must not close it. */
  public KeyShare share(String key, PublicRecord sharing, int index) {
    return shares
        .computeIfAbsent(sharing.keyId(), _ -> new HashMap<>())
        .computeIfAbsent(
            index, _ -> made.dealing(key).share(sharing.family(), index).load(Engines.best()));
  }

  /** Returns the rows that a device received in a {@link #run}. The caller must not close them. */
  public SecretList rows(PublicRecord sharing, int index) {
    return Objects.requireNonNull(rows.getOrDefault(sharing.keyId(), Map.of()).get(index));
  }

  /** Runs an order from its first sources. All new devices but the absent ones acknowledge. */
  public AutomaticDrafts.Commit run(ReshareOrder order, String... absent) {
    PublicRecord old = order.source();
    List<Integer> sources =
        order.sources().stream().map(KeyRecord.Device::index).limit(old.threshold().t()).toList();
    int row = old.phf().rowsSeparating(sources).get(0);
    int epoch = KeyEpochs.epoch(order.key()) + 1;
    Resharing resharing =
        new Resharing(
            ResharePlan.of(old, sources, row, order.family(), order.threshold(), epoch),
            Engines.best());
    List<SubShares> dealt =
        sources.stream().map(index -> resharing.deal(share(order.name(), old, index))).toList();
    PublicRecord next = resharing.record(dealt.stream().map(SubShares::dealing).toList());
    KeyRecord metadata = order.keyRecord(next);
    Map<Integer, KeyShare> held = new HashMap<>();
    Map<String, Octets> acknowledgements = new HashMap<>();
    for (KeyRecord.Device device : order.devices()) {
      List<SecretList> parts = dealt.stream().map(one -> one.of(device.index())).toList();
      SecretList sum = resharing.share(next, device.index(), parts);
      parts.forEach(SecretList::close);
      rows.computeIfAbsent(next.keyId(), _ -> new HashMap<>()).put(device.index(), sum);
      held.put(device.index(), KeyShare.of(next, device.index(), sum.secrets()));
      byte[] signed = order.acknowledgement(metadata, device.name()).toByteArray();
      acknowledgements.put(device.name(), Octets.of(identity(device.name()).sign(signed)));
    }
    dealt.forEach(SubShares::close);
    shares.put(next.keyId(), held);
    List.of(absent).forEach(name -> Objects.requireNonNull(acknowledgements.remove(name), name));
    return new AutomaticDrafts.Commit(order, next, acknowledgements);
  }

  /** Returns the coordinator's unsigned automatic record. */
  public Jws.Unsigned draft(
      Ring ring, List<AutomaticDrafts.Commit> commits, List<String> departures, Instant now) {
    Jws.Signer signer = made.identity(TestRing.COORDINATOR)::sign;
    return AutomaticDrafts.draft(ring, commits, departures, TestRing.COORDINATOR, signer, now)
        .unsigned();
  }

  /** Returns the coordinator's request that declares a document automatic, whatever it is. */
  public SignedRequest request(Ring ring, byte[] document, Instant now) {
    Jws.Signer signer = made.identity(TestRing.COORDINATOR)::sign;
    return AutomaticDrafts.request(
        ring, document, TestRing.COORDINATOR, signer, now, Duration.ofHours(1));
  }

  /** Signs and applies a record, and returns it. */
  public String take(Ring ring, Jws.Unsigned record) {
    String text = new TestPeople(made).signed(record);
    ring.take(ring.next(text));
    return text;
  }

  /** Runs and commits a key's pending order, and returns the signed record. */
  public String commit(Ring ring, String key, String... absent) {
    Instant now = Instant.now();
    ReshareOrder order = ReshareOrder.pending(ring, key, now).orElseThrow();
    AutomaticDrafts.Commit made = run(order, absent);
    return take(
        ring,
        draft(
            ring,
            List.of(ContinuityKeys.areUsed(ring) ? withFirstContinuityKeys(made) : made),
            List.of(),
            now));
  }

  private AutomaticDrafts.Commit withFirstContinuityKeys(AutomaticDrafts.Commit made) {
    ReshareOrder order = made.order();
    Map<String, Octets> keys = new HashMap<>();
    made.acknowledgements()
        .keySet()
        .forEach(name -> keys.put(name, Octets.of(AgreementKey.fresh().spki())));
    Octets list =
        ContinuityKeys.list(
            order.devices().stream()
                .map(one -> Optional.ofNullable(keys.get(one.name())))
                .toList());
    keys.replaceAll((name, key) ->
        ContinuityKeys.naming(
            order.acknowledgement(order.keyRecord(made.shared()), name),
            key,
            list,
            signed -> Octets.of(identity(name).sign(signed.toByteArray()))));
    return new AutomaticDrafts.Commit(order, made.shared(), keys);
  }
}
