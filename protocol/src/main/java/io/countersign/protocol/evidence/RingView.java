package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.change.ChangedApprovers;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** An immutable, validated and indexed {@link RingRecord}: the state behind a {@link Ring}. */
final class RingView {
  final RingRecord record;
  final AccessPolicy policy;

  /** SHA-256 of the record's payload. */
  final Octets hash;

  /** Hashes of all records up to this one, indexed by sequence number. */
  final List<Octets> hashes;

  final Map<String, Ring.Party> parties;
  final Map<Octets, Ring.Party> byTls;

  /** Each agent's first registration, by name. */
  final Map<String, Ring.Agent> agents;

  /** One entry for each agent and device, in record order. */
  final List<Ring.Agent> registrations;

  final Map<String, List<Ring.Agent>> registrationsByName;
  final Map<String, List<Ring.Agent>> agentsByDevice;

  /** The keys by name, in record order. */
  final Map<String, Ring.KeySet> keys;

  /** Former admin keys. */
  final List<Ring.KeySet> replaced;

  final Map<String, GuardPolicy> guards;

  /** The format version that a party needs in order to read all records up to this one. */
  final int formatVersion;

  final PendingChanges pending;

  /** The verified enrolments of the policy, by approver. */
  final Map<String, EnrolledCard> enrolments;

  /** The parties and approvers with an entry or enrolment that the record before did not have. */
  final Set<String> changed = new LinkedHashSet<>();

  final RingPast past;
  final Continuity continuity;

  /** See {@link #settled()}. */
  private final long settled;

  /**
   * Recently validated successors. Checking a large new key takes longer than a coordinator waits
   * for a vote, so a retry must not start that check again.
   */
  private final Memo<Octets, RingView> successors = new Memo<>(2, this::resolve);

  /**
   * The successor that took effect. It is weak, or one old snapshot would retain all later ones.
   */
  private volatile WeakReference<RingView> applied = new WeakReference<>(null);

  /** The consents that must follow this record's signature. Set before the view is shared. */
  volatile List<OwnerConsent> attachedConsents = List.of();

  private RingView(
      Configuration content,
      Octets hash,
      Optional<RingView> before,
      int version,
      PendingChanges pending) {
    this.record = content.record();
    this.policy = content.policy();
    this.hash = hash;
    this.pending = pending;
    List<Octets> chain = new ArrayList<>(before.map(last -> last.hashes).orElse(List.of()));
    chain.add(hash);
    this.hashes = Collections.unmodifiableList(chain);
    PartyIndex partyIndex = new PartyIndex(record, before.orElse(null));
    this.parties = partyIndex.byName;
    this.byTls = partyIndex.byTls;
    changed.addAll(partyIndex.changed);
    partyIndex.checkMessageServers();
    Set<String> approvers =
        before
            .map(last -> ChangedApprovers.between(last.configuration(), content))
            .orElseGet(() -> ChangedApprovers.all(content));
    AgentIndex agentIndex = new AgentIndex(content, parties, before.orElse(null), approvers);
    this.agents = agentIndex.first;
    this.registrations = agentIndex.registrations;
    this.registrationsByName = agentIndex.byName;
    this.agentsByDevice = agentIndex.byDevice();
    changed.addAll(agentIndex.changed);
    this.guards = GuardRules.read(record.guards(), parties);
    this.keys =
        before
            .map(last -> KeySets.next(last, record, parties, registrations, changed))
            .orElseGet(() -> KeySets.first(record.keys(), parties, registrations));
    this.replaced = before.map(last -> replaced(last, swa())).orElse(List.of());
    this.formatVersion =
        Math.max(
            Math.max(version, keyFormatVersion(newKeys(before))),
            before.map(last -> last.formatVersion).orElse(version));
    KeySets.checkImports(keys.values(), formatVersion);
    Map<String, EnrolledCard> enrolled = before.map(last -> last.enrolments).orElse(Map.of());
    this.enrolments = EnrolledCard.of(policy, enrolled, approvers);
    for (String name : approvers) {
      EnrolledCard card = enrolments.get(name);
      if (card != null && !card.equals(enrolled.get(name))) {
        changed.add(name);
      }
    }
    this.settled = pending.parts() == 0 ? record.sequence() : before.orElseThrow().settled;
    this.past = RingPast.of(before, this);
    this.continuity = before.map(last -> last.continuity.next(last, this)).orElse(Continuity.NONE);
  }

  /** Restores a view that was validated before. */
  RingView(RestoredView state) {
    this.record = state.content().record();
    this.policy = state.content().policy();
    this.hashes = state.hashes();
    this.hash = hashes.get(hashes.size() - 1);
    this.pending = state.head().pending();
    PartyIndex partyIndex = new PartyIndex(record, null);
    this.parties = partyIndex.byName;
    this.byTls = partyIndex.byTls;
    changed.addAll(partyIndex.changed);
    Set<String> approvers = ChangedApprovers.all(state.content());
    AgentIndex agentIndex = new AgentIndex(state.content(), parties, null, approvers);
    this.agents = agentIndex.first;
    this.registrations = agentIndex.registrations;
    this.registrationsByName = agentIndex.byName;
    this.agentsByDevice = agentIndex.byDevice();
    changed.addAll(agentIndex.changed);
    this.guards = GuardRules.read(record.guards(), parties);
    this.keys = state.keys();
    this.replaced = state.replaced();
    this.formatVersion = state.head().formatVersion();
    this.enrolments =
        Lazy.map(() -> EnrolledCard.of(state.content().policy(), Map.of(), approvers));
    this.settled = state.head().settled();
    this.past = state.past();
    this.continuity = state.continuity();
  }

  /** Returns the number of the last record that was not an early part of a change. */
  long settled() {
    return settled;
  }

  private List<RingRecord.KeyEntry> newKeys(Optional<RingView> before) {
    List<RingRecord.KeyEntry> known = before.map(last -> last.record.keys()).orElse(List.of());
    return RecordDelta.Edits.between(known, record.keys()).set().stream()
        .map(RecordDelta.Edit::entry)
        .toList();
  }

  /** Returns the highest format version among the metadata of some keys. */
  static int keyFormatVersion(List<RingRecord.KeyEntry> keys) {
    return keys.stream()
        .map(key -> Jws.parse(key.record(), KeyRecord.TYPE, KeyRecord.MAX_CHARS))
        .mapToInt(jws -> Json.version("key-record", jws.payload().toByteArray(), Versions.RECORDS))
        .max()
        .orElse(RingRecord.VERSION);
  }

  private static List<Ring.KeySet> replaced(RingView last, Ring.KeySet swa) {
    return last.swa().modulus().equals(swa.modulus())
        ? last.replaced
        : Stream.concat(last.replaced.stream(), Stream.of(last.swa())).toList();
  }

  /**
   * Parses and validates record 0; see {@link Ring#pinned}.
   *
   * @param text compact JWS
   * @param pin SHA-256 of the payload
   */
  static RingView pinned(String text, Octets pin) {
    Jws jws = parse(text);
    if (!jws.payloadSha256().equals(pin)) {
      throw new EvidenceException(
          "ring-record:pin",
          "the record has hash " + jws.payloadSha256().hex() + ", node.conf pins " + pin.hex());
    }
    int version = version(jws.payload());
    check(
        version == RingRecord.VERSION
            || version == AccessPolicy.RECORD_VERSION
            || Feature.DIRECT_UPGRADE.in(version),
        "record number 0 is written in version 1, 3 or 5");
    Configuration content =
        version == RingRecord.VERSION
            ? new Configuration(read(jws.payload()), AccessPolicy.NONE)
            : Json.read("ring-record", jws.payload().toByteArray(), FirstRecordV3.class)
                .configuration();
    RingRecord record = content.record();
    check(record.sequence() == 0, "a pinned record has number 0, got " + record.sequence());
    check(
        record.previous().equals(RingRecord.NO_PREVIOUS),
        "record number 0 names a record before it");
    RingView first =
        new RingView(content, jws.payloadSha256(), Optional.empty(), version, PendingChanges.NONE);
    first.requireSigned(jws);
    check(
        switch (KeyType.of(first.swa())) {
          case RSA -> true;
          case ED25519 -> Feature.ED25519_ADMIN_KEY.in(version);
        },
        "record number 0 with an Ed25519 admin key is written in version 5");
    if (Feature.POLICY.in(version)) {
      RingSuccession.checkFirst(first);
    }
    return first;
  }

  /**
   * Validates the content of record 0, without its pin or signature.
   *
   * @throws EvidenceException {@code ring-record}, {@code key-record}, {@code key-record:signature}
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed if a public record is invalid
   */
  static RingView first(RingRecord record, Octets hash) {
    return new RingView(
        new Configuration(record, AccessPolicy.NONE),
        hash,
        Optional.empty(),
        RingRecord.VERSION,
        PendingChanges.NONE);
  }

  /**
   * Parses and validates the next record, which this record's admin key must have signed.
   *
   * @param text compact JWS
   */
  RingView next(String text) {
    Jws jws = parse(AttachedConsents.strip(text));
    requireSigned(jws);
    RingView next = nextUnsigned(jws);
    AttachedConsents.require(new Ring(this), next.attachedConsents, text);
    return next;
  }

  /** Like {@link #next(String)}, without checking the signature or attached consents. */
  RingView nextUnsigned(Jws jws) {
    RingView known = applied.get();
    return known != null && known.hash.equals(jws.payloadSha256())
        ? known
        : successors.of(jws.payload());
  }

  /** Notes which successor took effect, and lets go of all of them. */
  void succeededBy(RingView next) {
    applied = new WeakReference<>(next);
    successors.clear();
  }

  private RingView resolve(Octets payload) {
    if (version(payload) == RingRecord.VERSION) {
      return next(read(payload), payload.sha256());
    }
    ChangeRecord part = Json.read("ring-record", payload.toByteArray(), ChangeRecord.class);
    RingRecord unchanged =
        part.with(record.parties(), record.agents(), record.keys(), record.guards());
    RingSuccession.checkFollows(this, unchanged);
    RingSuccession.checkVersion(this, part.v());
    PendingChanges changes = pending.plus(part);
    if (part.completesChanges()) {
      return completed(changes.text(), unchanged, payload.sha256(), part.v());
    }
    check(
        part.issued() == record.issued(),
        "a record that does not complete its changes keeps the time of the one before it");
    return new RingView(
        new Configuration(unchanged, policy),
        payload.sha256(),
        Optional.of(this),
        part.v(),
        changes);
  }

  /** Validates a complete change text, with the number and time of the given record. */
  private RingView completed(String changes, RingRecord frame, Octets hash, int version) {
    byte[] json = changes.getBytes(StandardCharsets.US_ASCII);
    if (!Feature.POLICY.in(version)) {
      RingRecord changed = Json.read("ring-record", json, RecordDelta.class).applyTo(record, frame);
      return next(new Configuration(changed, policy), hash, version);
    }
    ConfigurationDelta delta = Json.read("ring-record", json, ConfigurationDelta.class);
    RingView next = next(delta.applyTo(configuration(), frame), hash, version);
    next.attachedConsents =
        OwnerConsent.requireGiven(this, next.configuration(), delta.consents(), version);
    return next;
  }

  /**
   * Validates the next record against {@link RingSuccession} and returns its view.
   *
   * @throws EvidenceException {@code ring-record}, {@code ring-record:sequence}, {@code
   *     ring-record:change}
   */
  RingView next(RingRecord record, Octets hash) {
    return next(new Configuration(record, policy), hash, RingRecord.VERSION);
  }

  Configuration configuration() {
    return new Configuration(record, policy);
  }

  /** Like {@link #next(RingRecord, Octets)}, by the rules of a version, except for consents. */
  RingView next(Configuration content, Octets hash, int version) {
    RingSuccession.checkEntries(this, content, version);
    RingView next = new RingView(content, hash, Optional.of(this), version, PendingChanges.NONE);
    RingSuccession.check(this, next, version);
    return next;
  }

  /** Returns true if the text is a JWS of this record, ignoring the signature. */
  boolean isOf(String text) {
    try {
      return parse(AttachedConsents.strip(text)).payloadSha256().equals(hash);
    } catch (EvidenceException e) {
      return false;
    }
  }

  private static Jws parse(String text) {
    return Jws.parse(text, RingRecord.TYPE, Jws.MAX_CHARS);
  }

  private static int version(Octets payload) {
    return Json.version("ring-record", payload.toByteArray(), Versions.RECORDS);
  }

  private static RingRecord read(Octets payload) {
    return Json.read("ring-record", payload.toByteArray(), RingRecord.class);
  }

  private void requireSigned(Jws jws) {
    AdminKey.of(swa()).verify(jws, "ring-record:signature");
  }

  boolean revokes(String party) {
    Ring.Party found = parties.get(party);
    return found != null && found.revoked();
  }

  boolean revokes(Ring.Agent agent) {
    return agent.revoked() || revokes(agent.node());
  }

  boolean hasRole(String name, Role role) {
    return PartyIndex.hasRole(parties, name, role);
  }

  Ring.KeySet swa() {
    Ring.KeySet swa = keys.get(RingRecord.SWA);
    if (swa == null) {
      throw new EvidenceException("ring-record", "no key set named " + RingRecord.SWA);
    }
    return swa;
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail);
    }
  }

  AccessPolicy.Key settings(String key) {
    return policy.key(key).orElseGet(() -> defaults(key));
  }

  /** Returns the settings that a key has without an entry in the policy. */
  AccessPolicy.Key defaults(String key) {
    return new AccessPolicy.Key(
        key,
        Map.of(),
        AccessPolicy.NONE.selfApproval(key),
        false,
        false,
        past.setApart().contains(key));
  }

  int quorum(Ring.KeySet key, String device) {
    return configuration().quorum(key.record(), device);
  }
}
