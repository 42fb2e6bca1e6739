package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A builder for the ring's next configuration record (I3), starting from the current one. The admin
 * key signs the result like any other document, and {@link Ring#next} then accepts it. Not
 * thread-safe.
 */
public final class RingChange {
  private final Ring ring;
  private final List<RingRecord.PartyEntry> parties;
  private final List<RingRecord.AgentEntry> agents;
  private final List<RingRecord.KeyEntry> keys;

  /** The names of {@link #keys}, in the same order. */
  private final List<String> names;

  private final List<GuardPolicy> guards;
  private AccessPolicy policy;

  private RingChange(Ring ring) {
    this.ring = ring;
    this.parties = new ArrayList<>(ring.record().parties());
    this.agents = new ArrayList<>(ring.record().agents());
    this.keys = new ArrayList<>(ring.record().keys());
    this.names = new ArrayList<>(ring.keys().stream().map(Ring.KeySet::name).toList());
    this.guards = new ArrayList<>(ring.record().guards());
    this.policy = ring.policy();
  }

  private RingChange(RingChange other) {
    this.ring = other.ring;
    this.parties = new ArrayList<>(other.parties);
    this.agents = new ArrayList<>(other.agents);
    this.keys = new ArrayList<>(other.keys);
    this.names = new ArrayList<>(other.names);
    this.guards = new ArrayList<>(other.guards);
    this.policy = other.policy;
  }

  /** Returns an equal change, on which a further step can be tried without affecting this one. */
  public RingChange copy() {
    return new RingChange(this);
  }

  /** Starts a change from the current record. */
  public static RingChange of(Ring ring) {
    return new RingChange(ring);
  }

  /**
   * Permanently revokes a party or agent. A pending resharing that would give a revoked device
   * shares is cancelled.
   *
   * @throws EvidenceException {@code ring-record:change} if the name is unknown or already revoked
   */
  public RingChange revoke(String name) {
    if (ring.party(name).isPresent()) {
      RingRecord.PartyEntry old = party(name);
      require(!old.revoked(), name + " is revoked already");
      parties.set(parties.indexOf(old), old.revokedNow());
      String device =
          ring.party(name)
              .filter(party -> party.role() == Role.MESSAGE_SERVER)
              .map(server -> ring.servedBy(server).name())
              .orElse(name);
      ring.policy().custody().reshares().stream()
          .filter(order -> order.holder(device).isPresent())
          .filter(order -> policy.custody().reshares().contains(order))
          .forEach(order -> cancelReshare(order.key()));
      custody(custody -> custody.withLeaving(name, false));
      return this;
    }
    RingRecord.AgentEntry old = agent(name);
    require(!old.revoked(), name + " is revoked already");
    agents.replaceAll(a -> a.name().equals(name) ? a.revokedNow() : a);
    return this;
  }

  /**
   * Revokes a device at once, with its message server, its machines, and each of their agents'
   * nodes that then serves only revoked devices. Any of them may be revoked already.
   *
   * @throws EvidenceException {@code ring-record:change} if there is no such device
   */
  public RingChange retire(String device) {
    RingRecord.PartyEntry old = party(device);
    require(old.role().equals(Role.DEVICE.label()), device + " is not a device");
    if (!old.revoked()) {
      revoke(device);
    }
    RingRecord after =
        CustodyEffects.departed(new Configuration(build(Instant.EPOCH), policy), device).record();
    after.parties().forEach(this::put);
    after.agents().forEach(this::put);
    return this;
  }

  /**
   * Replaces a party's TLS certificate.
   *
   * @param keepFormer true to trust the old certificate too until the next renewal, so that the
   *     party can still receive this record; false if its key was stolen
   * @throws EvidenceException {@code ring-record:change} if the party is unknown or revoked, or
   *     already has that certificate
   */
  public RingChange renew(String name, X509Certificate certificate, boolean keepFormer) {
    RingRecord.PartyEntry old = party(name);
    require(!old.revoked(), name + " is revoked and gets no certificate");
    String tls = hex(certificate);
    require(!old.tls().equals(tls), name + " has that certificate already");
    parties.set(parties.indexOf(old), old.renewed(tls, keepFormer ? old.tls() : ""));
    return this;
  }

  /**
   * Extends the validity of an agent's card.
   *
   * @throws EvidenceException {@code ring-record:change} if the agent is unknown or revoked, or the
   *     card is already valid that long
   */
  public RingChange extend(String name, Instant until) {
    RingRecord.AgentEntry old = agent(name);
    require(!old.revoked(), name + " is revoked, so their card cannot be extended");
    require(
        until.getEpochSecond() > old.notAfter(),
        "the card of " + name + " counts until " + Instant.ofEpochSecond(old.notAfter()));
    agents.replaceAll(a -> a.name().equals(name) ? a.until(until.getEpochSecond()) : a);
    return this;
  }

  private RingRecord.AgentEntry agent(String name) {
    Optional<RingRecord.AgentEntry> found =
        agents.stream().filter(a -> a.name().equals(name)).findFirst();
    require(
        found.isPresent(),
        "there is no party or agent '" + Name.printable(name) + "' in ring " + ring.name());
    return found.orElseThrow();
  }

  /**
   * Replaces a device's guard policy, or gives one to a device that this change adds.
   *
   * @throws EvidenceException {@code ring-record:change} if the device has no guard
   */
  public RingChange guard(GuardPolicy policy) {
    String device = policy.device();
    boolean isNew =
        ring.party(device).isEmpty() && parties.stream().anyMatch(p -> p.name().equals(device));
    require(isNew || ring.guard(device).isPresent(), device + " is not a device with a guard");
    guards.replaceAll(old -> old.device().equals(device) ? policy : old);
    if (!guards.contains(policy)) {
      guards.add(policy);
    }
    return this;
  }

  /**
   * Adds a key, or replaces the admin key. The key's devices must already hold their shares.
   *
   * @param record the key's metadata
   * @param families the public records of its sharings
   * @param holders its devices' signatures of {@link KeyRecord#receipt}, as in {@link
   *     RingRecord.KeyEntry}
   * @param entitled names of the agents who may approve for it
   * @param asking identity key of the requesting party, which gets the right to use the key
   * @throws EvidenceException {@code ring-record:change} if a key of that name exists
   */
  public RingChange addKey(
      KeyRecord record,
      List<PublicRecordEntry> families,
      List<String> holders,
      Collection<String> entitled,
      IdentitySigner asking) {
    Jws signed =
        Jws.sign(
            "ES256", KeyRecord.TYPE, asking.publicKey().serial(), Json.write(record), asking::sign);
    return addKey(signed, families, holders, entitled);
  }

  /** Adds a key whose metadata the requesting party or an administrator's card has signed. */
  public RingChange addKey(
      Jws signed,
      List<PublicRecordEntry> families,
      List<String> holders,
      Collection<String> entitled) {
    KeyRecord record = KeySets.read(signed);
    RingRecord.KeyEntry entry = new RingRecord.KeyEntry(signed.text(), families, holders, false);
    if (record.name().equals(RingRecord.SWA)) {
      keys.set(names.indexOf(RingRecord.SWA), entry);
    } else {
      require(!names.contains(record.name()), "there is a key " + record.name() + " already");
      keys.add(entry);
      names.add(record.name());
    }
    agents.replaceAll(agent -> {
      // A person may also serve devices that have no share of this key.
      boolean elsewhere = agent.node().isEmpty() && !record.quorums().containsKey(agent.device());
      return agent.entitled(record.name(), entitled.contains(agent.name()) && !elsewhere);
    });
    grantToAsking(record.name(), signed.keyId());
    // A new admin key has its own quorums.
    policy
        .key(record.name())
        .map(AccessPolicy.Key::withoutQuorums)
        .ifPresent(settings -> policy = policy.with(settings));
    return this;
  }

  private void grantToAsking(String key, String serial) {
    ring.parties().stream()
        .filter(party -> party.serial().equals(serial))
        .findFirst()
        .flatMap(party -> policy.requester(party.name()))
        .filter(rights -> !rights.keys().contains(key))
        .map(r ->
            new AccessPolicy.Requester(
                r.name(),
                r.person(),
                Stream.concat(r.keys().stream(), Stream.of(key)).toList(),
                r.oidc()))
        .ifPresent(rights -> policy = policy.with(rights));
  }

  /**
   * Gives a key other purposes. Its shares and public key stay.
   *
   * @param signature the key's own signature of {@link KeyRevision#unsigned}
   * @throws EvidenceException {@code ring-record:change} if there is no such key
   */
  public RingChange reviseKey(KeyRevision revision, Octets signature) {
    String name = revision.record().name();
    int at = names.indexOf(name);
    require(at >= 0, "there is no key " + name + " in ring " + ring.name());
    RingRecord.KeyEntry old = keys.get(at);
    String record = revision.unsigned().with(signature.toByteArray()).text();
    keys.set(at, new RingRecord.KeyEntry(record, old.families(), old.holders(), old.deleted()));
    return this;
  }

  /**
   * Permanently deletes a key, so that its devices destroy their shares. Its past signatures stay
   * verifiable.
   *
   * @throws EvidenceException {@code ring-record:change} if the key is unknown, already deleted, or
   *     the admin key
   */
  public RingChange deleteKey(String name) {
    int at = names.indexOf(name);
    require(at >= 0, "there is no key '" + Name.printable(name) + "' in ring " + ring.name());
    require(!keys.get(at).deleted(), name + " is deleted already");
    keys.set(at, keys.get(at).deletedNow());
    return custody(custody -> custody.withoutReshare(name));
  }

  /** Orders a resharing of a key, in place of any pending one. */
  public RingChange reshare(String key, int threshold, List<Custody.Holder> devices) {
    Custody.Reshare order = new Custody.Reshare(key, ring.view().settled(), threshold, devices);
    return custody(custody -> custody.with(order));
  }

  /**
   * Orders new shares of a key for its unrevoked devices, as this change has them so far.
   *
   * @throws EvidenceException {@code ring-record:change} if the key is unknown or deleted
   */
  public RingChange refresh(String key) {
    Configuration content = new Configuration(build(Instant.EPOCH), policy);
    Optional<KeyRecord> record = content.key(key);
    require(
        record.isPresent(), "there is no key '" + Name.printable(key) + "' in ring " + ring.name());
    return reshare(
        key, record.orElseThrow().threshold(), ReshareOrder.holders(content, record.orElseThrow()));
  }

  /**
   * Cancels a pending resharing. The leaving devices that hold the key then stay.
   *
   * @throws EvidenceException {@code ring-record:change} if none is ordered
   */
  public RingChange cancelReshare(String key) {
    require(
        policy.custody().reshare(key).isPresent(),
        "no resharing of key '" + Name.printable(key) + "' is ordered");
    ring.key(key).stream()
        .flatMap(set -> set.record().devices().stream())
        .forEach(device -> custody(custody -> custody.withLeaving(device.name(), false)));
    return custody(custody -> custody.withoutReshare(key));
  }

  /** Has a device revoked once it holds no key. Each of its keys needs an order without it. */
  public RingChange leave(String device) {
    return custody(custody -> custody.withLeaving(device, true));
  }

  /** Changes the custody, starting from the result of earlier calls. */
  public RingChange custody(UnaryOperator<Custody> change) {
    policy = policy.custody(change);
    return this;
  }

  /** Adds a party, or replaces the entry of that name. */
  public RingChange put(RingRecord.PartyEntry entry) {
    parties.replaceAll(old -> old.name().equals(entry.name()) ? entry : old);
    if (!parties.contains(entry)) {
      parties.add(entry);
    }
    return this;
  }

  /** Registers an agent at a device, or replaces their entry for that device. */
  public RingChange put(RingRecord.AgentEntry entry) {
    agents.replaceAll(old ->
        old.name().equals(entry.name()) && old.device().equals(entry.device()) ? entry : old);
    if (!agents.contains(entry)) {
      agents.add(entry);
    }
    return this;
  }

  /** Changes the access policy, starting from the result of earlier calls. */
  public RingChange policy(UnaryOperator<AccessPolicy> change) {
    policy = change.apply(policy);
    return this;
  }

  /** Returns true if the next record would equal the current one. */
  public boolean changesNothing() {
    RingRecord last = ring.record();
    return parties.equals(last.parties())
        && agents.equals(last.agents())
        && keys.equals(last.keys())
        && guards.equals(last.guards())
        && policy.equals(ring.policy());
  }

  /**
   * Builds and validates the unsigned record.
   *
   * @throws EvidenceException as {@link Ring#requireNext}, and if the policy was changed
   */
  public RingRecord record(Instant now) {
    require(
        policy.equals(ring.policy()),
        "it changes the access policy, which a plain record cannot hold");
    RingRecord next = build(now);
    ring.requireNext(next, Octets.of(Json.write(next)).sha256());
    return next;
  }

  /**
   * Builds and validates the next configuration. Unlike {@link #record}, it allows changes of
   * members and policy. {@link RecordDraft} turns it into a document.
   *
   * @throws EvidenceException as {@link Ring#requireNext}
   */
  public Configuration configuration(Instant now) {
    RingView view = ring.view();
    Configuration next = new Configuration(build(now), policy);
    Octets hash = Octets.of(Json.write(next)).sha256();
    RingSuccession.checkProposed(
        view, view.next(next, hash, RingSuccession.versionFor(view, next)));
    return next;
  }

  private RingRecord build(Instant now) {
    RingRecord last = ring.record();
    return new RingRecord(
        RingRecord.VERSION,
        last.ring(),
        last.sequence() + 1,
        ring.hash().hex(),
        Math.max(now.getEpochSecond(), last.issued()),
        parties,
        agents,
        keys,
        guards);
  }

  /** Returns the document, of purpose admin, that the admin key signs for a record of version 1. */
  public static Jws.Unsigned unsigned(Ring ring, RingRecord record) {
    return AdminKey.of(ring).unsigned(RingRecord.TYPE, Json.write(record));
  }

  private RingRecord.PartyEntry party(String name) {
    return parties.stream()
        .filter(p -> p.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new EvidenceException(
                "ring-record:change",
                "there is no party '" + Name.printable(name) + "' in ring " + ring.name()));
  }

  private static String hex(X509Certificate certificate) {
    try {
      return HexFormat.of().formatHex(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new EvidenceException("ring-record:change", "the certificate has no encoding");
    }
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record:change", detail);
    }
  }
}
