package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.key.RecordTexts;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ring's current, validated configuration ({@link RingRecord}): the only source of trust in
 * parties, agents and keys. Cluster membership grants no authority.
 *
 * <p>A process has one instance. It starts from record 0 ({@link #pinned}), and {@link #take}
 * applies each later record for all holders of the instance. Thread-safe: each call sees one whole
 * record. Use {@link #snapshot} when several calls must see the same one.
 */
public final class Ring {
  /** The suffix that turns a device's name into its message server's name. */
  public static final String MESSAGE_SERVER_SUFFIX = "-server";

  /** The most keys of which one device may hold shares; deleted keys do not count. */
  public static final int MAX_KEYS_PER_DEVICE = KeySets.MOST;

  private volatile Peers peers;
  private volatile Set<String> shutOut = Set.of();

  /**
   * A node or requester.
   *
   * @param tls its TLS certificate
   * @param formerTls its previous certificate, if that is still trusted
   * @param revoked true if its messages are no longer accepted; earlier ones remain valid evidence
   */
  public record Party(
      String name,
      Role role,
      String address,
      IdentityPublicKey identity,
      Octets agreement,
      X509Certificate tls,
      Optional<X509Certificate> formerTls,
      boolean revoked) {
    /**
     * Returns the first 16 bytes of the SHA-256 of the identity key's SubjectPublicKeyInfo, in hex.
     */
    public String serial() {
      return identity.serial();
    }

    /** Returns true if the signature (64 bytes, r || s) is valid under the identity key. */
    public boolean verify(byte[] octets, byte[] signature) {
      return IdentityVerifier.verify(identity, octets, signature);
    }
  }

  /**
   * An authorizing agent (approver) with a card, registered at one device.
   *
   * @param keys names of the keys for which they may approve
   */
  public record Agent(
      String name,
      String serial,
      String device,
      String node,
      RSAPublicKey userKey,
      long notAfter,
      boolean revoked,
      Set<String> keys) {
    public Agent {
      keys = Set.copyOf(keys);
    }

    /** Returns when the card expires for a request: never, for one that only renews. */
    public long notAfter(SigningRequest request) {
      return Renewal.cardEnd(this, request);
    }

    /** Verifies an RSASSA-PKCS1-v1_5-SHA256 signature under the card's user key. */
    public boolean verify(byte[] octets, byte[] signature) {
      return RecordKeys.verifyRs256(userKey, octets, signature);
    }
  }

  /**
   * A threshold RSA key: its metadata and the public record of each sharing family, all with one
   * modulus.
   *
   * @param recordId SHA-256 of the metadata's payload
   * @param deleted true if it no longer signs; its past signatures stay verifiable
   */
  public record KeySet(
      KeyRecord record, Octets recordId, Map<Family, PublicRecord> families, boolean deleted) {
    public KeySet {
      families = Map.copyOf(families);
    }

    /** Returns a copy with the given deleted flag. */
    KeySet as(boolean isDeleted) {
      return new KeySet(record, recordId, families, isDeleted);
    }

    public String name() {
      return record.name();
    }

    public BigInteger modulus() {
      return families.values().iterator().next().modulus();
    }

    public BigInteger publicExponent() {
      return BigInteger.valueOf(families.values().iterator().next().publicExponent());
    }

    public int modulusBits() {
      return families.values().iterator().next().modulusBits();
    }

    public Optional<PublicRecord> family(Family family) {
      return Optional.ofNullable(families.get(family));
    }

    /** Returns the public record of the sharing that a mode uses, if the key has one. */
    public Optional<PublicRecord> sharing(SigningMode mode) {
      return families.values().stream().filter(r -> r.family().mode() == mode).findFirst();
    }

    /** Returns a device's index in this key, 1 to n. */
    public Optional<Integer> indexOf(String device) {
      for (KeyRecord.Device one : record.devices()) {
        if (one.name().equals(device)) {
          return Optional.of(one.index());
        }
      }
      return Optional.empty();
    }

    /**
     * @param index 1 to n
     */
    public KeyRecord.Device device(int index) {
      return record.devices().get(index - 1);
    }

    public int n() {
      return record.devices().size();
    }

    /** Returns the public key, RSA or Ed25519. */
    public PublicKey verificationKey() {
      return KeyType.publicKey(families.values().iterator().next());
    }

    /** Returns the start of the SHA-256 of the public key, as {@link Ring#serial} does. */
    public String serial() {
      return Octets.of(verificationKey().getEncoded()).sha256().hex().substring(0, 32);
    }

    /**
     * Returns the standard RSA public key.
     *
     * @throws EvidenceException {@code header:alg} for an Ed25519 key
     */
    public RSAPublicKey publicKey() {
      if (!(verificationKey() instanceof RSAPublicKey rsa)) {
        throw new EvidenceException(
            "header:alg",
            "key " + name() + " is an Ed25519 key, and this needs an RSA key: name another");
      }
      return rsa;
    }
  }

  Ring(RingView view) {
    this(Peers.of(view));
  }

  private Ring(Peers peers) {
    this.peers = peers;
  }

  /** Deals with this coordinator in place of the lost ones, unless records have ended them all. */
  public synchronized void accept(InterimCoordinator interim) {
    peers = Peers.of(view(), interim);
  }

  /** Returns the accepted interim coordinator, while the records still list a lost one. */
  public Optional<InterimCoordinator> interimCoordinator() {
    return peers.interim();
  }

  /**
   * Returns a copy fixed at the current configuration record. A later {@link #take} on this ring
   * does not affect it.
   */
  public Ring snapshot() {
    Ring copy = new Ring(peers);
    copy.shutOut = shutOut;
    return copy;
  }

  /** Sets the serials of the parties that this one refuses. They still count for majorities. */
  public void setShutOut(Set<String> serials) {
    shutOut = Set.copyOf(serials);
  }

  /** Returns true if this party's operator has shut that one out, under its present keys. */
  public boolean isShutOut(Party party) {
    return !shutOut.isEmpty() && shutOut.contains(party.serial());
  }

  /** A validated successor of the current record, ready for {@link #take}. */
  public static final class Next {
    private final String text;
    private final RingView view;
    private final RingView before;

    private Next(String text, RingView before, RingView view) {
      this.before = before;
      this.text = text;
      this.view = view;
    }

    /** Returns the compact JWS as received. */
    public String text() {
      return text;
    }

    /** Returns true if a text is this record, with this or another valid signature. */
    public boolean isSame(String other) {
      try {
        return text.equals(other)
            || (RecordTexts.same(text, other) && before.next(other).hash.equals(view.hash));
      } catch (EvidenceException invalid) {
        return false;
      }
    }

    public long sequence() {
      return view.record.sequence();
    }

    /** Returns what {@link Ring#formatVersion} will be once this record is applied. */
    public int formatVersion() {
      return view.formatVersion;
    }

    /** Returns the SHA-256 of the payload. */
    public Octets hash() {
      return view.hash;
    }
  }

  /**
   * Parses and validates a ring's record 0. Its payload must have the pinned hash, its own admin
   * key must have signed it and all key metadata, and every public record must be valid.
   *
   * @param pin SHA-256 of the payload, from node.conf
   * @throws EvidenceException {@code ring-record:pin}, {@code ring-record:signature}, {@code
   *     ring-record}, {@code key-record}
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed if a public record is invalid
   */
  public static Ring pinned(String text, Octets pin) {
    return new Ring(RingView.pinned(text, pin));
  }

  /**
   * Validates the successor of the current record, without applying it (I3).
   *
   * @param text compact JWS, signed by the admin key
   * @throws EvidenceException {@code jws}, {@code jws:type}, {@code ring-record:signature}, {@code
   *     ring-record}, {@code ring-record:sequence}, {@code ring-record:change}
   */
  public Next next(String text) {
    RingView before = view();
    return new Next(text, before, before.next(text));
  }

  /**
   * Like {@link #next(String)}, for a record that is not signed yet.
   *
   * @param hash SHA-256 of its payload
   * @return the keys that it adds
   * @throws EvidenceException as {@link #next(String)}, except for the signature
   */
  List<KeySet> requireNext(RingRecord record, Octets hash) {
    RingView now = view();
    int version = Feature.POLICY.in(now.formatVersion) ? now.formatVersion : RingRecord.VERSION;
    return RingSuccession.checkProposed(
        now, now.next(new Configuration(record, now.policy), hash, version));
  }

  /** Returns the immutable view of the current record. */
  RingView view() {
    return peers.view();
  }

  /** Returns the format version that a party needs in order to read all of this ring's records. */
  public int formatVersion() {
    return view().formatVersion;
  }

  /** Returns true if the text is a JWS of the current record, ignoring the signature. */
  public boolean isInForce(String text) {
    return view().isOf(text);
  }

  /**
   * Makes a record current for all holders of this object. Does nothing if it already is.
   *
   * @throws EvidenceException {@code ring-record:sequence} if another record was applied meanwhile
   */
  public synchronized void take(Next next) {
    if (next.hash().equals(view().hash)) {
      return;
    }
    RingSuccession.checkFollows(view(), next.view.record);
    view().succeededBy(next.view);
    peers = peers.after(next.view);
  }

  public String name() {
    return view().record.ring();
  }

  public long sequence() {
    return view().record.sequence();
  }

  /** Returns the highest epoch of any key, which is 0 while all shares are as first dealt. */
  public int epoch() {
    return view().keys.values().stream()
        .flatMap(key -> key.families().values().stream())
        .mapToInt(PublicRecord::epoch)
        .max()
        .orElse(0);
  }

  /** Returns the SHA-256 of the current record's payload. */
  public Octets hash() {
    return view().hash;
  }

  /** Returns the SHA-256 of a record's payload, or empty for a record not yet applied. */
  public Optional<Octets> hash(long sequence) {
    List<Octets> hashes = view().hashes;
    return sequence < 0 || sequence >= hashes.size()
        ? Optional.empty()
        : Optional.of(hashes.get((int) sequence));
  }

  /** Returns the ring's permanent fingerprint: the SHA-256 of the payload of record 0. */
  public Octets genesis() {
    return view().hashes.get(0);
  }

  /** Returns the full content of the current record, whichever version it was written in. */
  public RingRecord record() {
    return view().record;
  }

  public Optional<Party> party(String name) {
    return Optional.ofNullable(peers.byName().get(name));
  }

  /**
   * Returns a party's entry for each address and identity key that it had, oldest first and ending
   * with the current one. What it signed earlier verifies under one of them.
   */
  public List<Party> history(String name) {
    return peers.history(name);
  }

  /** Returns true if the party is revoked, and false for an unknown name. */
  public boolean revokes(String party) {
    return party(party).filter(Party::revoked).isPresent();
  }

  /** Returns true if the agent or the node that hosts their card is revoked. */
  public boolean revokes(Agent agent) {
    return view().revokes(agent);
  }

  /** Returns true if this record or an earlier one lists a card with this key. */
  public boolean hasListed(RSAPublicKey card) {
    return view().past.keyOwners().containsKey(Octets.of(card.getModulus().toByteArray()));
  }

  /**
   * Returns true if an earlier record gave a key the limit {@code acme}. A ring that was decoded
   * from a {@link RingState} knows only the records from that state on.
   */
  public boolean hadAcmeLimit(String key) {
    return view().past.formerAcmeKeys().contains(key);
  }

  /**
   * Returns an agent's current or replaced card of this serial. A ring that was decoded from a
   * {@link RingState} knows only the cards from that state on.
   */
  public Optional<Agent> card(String name, String serial) {
    return Stream.concat(agent(name).stream(), view().past.formerCards().stream())
        .filter(card -> card.name().equals(name) && card.serial().equals(serial))
        .findFirst();
  }

  public Collection<Party> parties() {
    return List.copyOf(peers.byName().values());
  }

  public List<Party> parties(Role role) {
    return peers.byName().values().stream().filter(p -> p.role() == role).toList();
  }

  /** Returns the unrevoked parties with a role. */
  public List<Party> inForce(Role role) {
    return peers.byName().values().stream().filter(p -> p.role() == role && !p.revoked()).toList();
  }

  /**
   * Returns a device's message server, the party {@code DEVICE-server}, or empty if it has no
   * separate one.
   */
  public Optional<Party> messageServerOf(String device) {
    return party(device + MESSAGE_SERVER_SUFFIX).filter(p -> p.role() == Role.MESSAGE_SERVER);
  }

  /**
   * Returns the device that a message server serves.
   *
   * @throws IllegalArgumentException if the party is not a message server
   */
  public Party servedBy(Party messageServer) {
    return PartyIndex.servedBy(view().parties, messageServer);
  }

  /**
   * Returns true if the party is an unrevoked member of the Akka cluster: a coordinator, an agents'
   * node, a message server, or a device without a separate message server.
   */
  public boolean isInCluster(Party party) {
    if (party.revoked()) {
      return false;
    }
    return switch (party.role()) {
      case COORDINATOR, AGENTS, MESSAGE_SERVER -> true;
      case DEVICE -> messageServerOf(party.name()).isEmpty();
      case REQUESTER, HEARTBEAT, SATELLITE, SERVICE -> false;
    };
  }

  /**
   * Returns the party that a TLS certificate belongs to.
   *
   * @param certificate in DER
   */
  public Optional<Party> partyOfTls(byte[] certificate) {
    return Optional.ofNullable(peers.byTls().get(Octets.of(certificate)));
  }

  /** Returns the current access policy; {@link AccessPolicy#NONE} if the records have none. */
  public AccessPolicy policy() {
    return view().policy;
  }

  /** Returns the unrevoked requesters and services. */
  public List<Party> submitters() {
    return peers.byName().values().stream()
        .filter(p -> p.role().submitsRequests() && !p.revoked())
        .toList();
  }

  /** Returns the domains, nodes and engines of the crypto service. */
  public Services services() {
    return view().policy.services();
  }

  /** Returns the builds that devices and services may run. */
  public Software software() {
    return view().policy.software();
  }

  /** Returns the unrevoked service nodes of a domain. */
  public List<Party> servicesOf(String domain) {
    RingView now = view();
    return now.parties.values().stream()
        .filter(p ->
            !p.revoked()
                && now.policy.services().nodes().contains(new Services.Node(p.name(), domain)))
        .toList();
  }

  /** Returns the unrevoked people whose keys a node's web console serves. */
  public List<String> servedAt(String node) {
    return Roster.of(configuration()).servedAt(node);
  }

  /** Returns the current record's content together with the policy. */
  public Configuration configuration() {
    return view().configuration();
  }

  /** Returns a key's approval settings, or the defaults if the policy has no entry for it. */
  public AccessPolicy.Key settings(String key) {
    return view().settings(key);
  }

  /** Returns the approvals that a device needs now for a key. It overrides the key's metadata. */
  public int quorum(KeySet key, String device) {
    return view().quorum(key, device);
  }

  /** Returns an agent's registrations, one for each device. Only a person can have several. */
  public List<Agent> registrations(String name) {
    return List.copyOf(view().registrationsByName.getOrDefault(name, List.of()));
  }

  /** Returns an agent's registration at one device. */
  public Optional<Agent> agent(String name, String device) {
    return Named.find(
        view().registrationsByName.getOrDefault(name, List.of()), Agent::device, device);
  }

  /**
   * Returns an agent's first registration. Card, expiry and revocation are the same in all of them;
   * for device and keys, use {@link #registrations} or {@link #agent(String, String)}.
   */
  public Optional<Agent> agent(String name) {
    return Optional.ofNullable(view().agents.get(name));
  }

  public List<Agent> agentsOf(String device) {
    return view().agentsByDevice.getOrDefault(device, List.of());
  }

  /** Returns the agents of a device who may approve for a key, from whom its quorum is drawn. */
  public List<Agent> agentsOf(String device, String key) {
    return agentsOf(device).stream().filter(agent -> agent.keys().contains(key)).toList();
  }

  /** Returns the agents whose cards an approvers' node hosts. */
  public List<Agent> agentsAt(String node) {
    return view().agents.values().stream().filter(a -> a.node().equals(node)).toList();
  }

  public Optional<KeySet> key(String name) {
    return Optional.ofNullable(view().keys.get(name));
  }

  /**
   * Returns the time of the first configuration record that listed a key. It is the same for every
   * reader and never changes.
   *
   * @throws IllegalArgumentException if the key was never in this ring
   */
  public Instant added(KeySet key) {
    Long seconds = view().past.keysAdded().get(key.modulus());
    if (seconds == null) {
      throw new IllegalArgumentException("key " + key.name() + " is not of this ring");
    }
    return Instant.ofEpochSecond(seconds);
  }

  public Collection<KeySet> keys() {
    return List.copyOf(view().keys.values());
  }

  /** Returns the undeleted keys of which a device holds shares. */
  public List<KeySet> keysOf(String device) {
    return view().keys.values().stream()
        .filter(key -> !key.deleted() && key.indexOf(device).isPresent())
        .toList();
  }

  /**
   * Returns deleted keys and former admin keys. Destroy their shares, and those of {@link
   * KeyEpochs#former}.
   */
  public List<KeySet> retiredKeys() {
    RingView now = view();
    return Stream.concat(now.replaced.stream(), now.keys.values().stream().filter(KeySet::deleted))
        .toList();
  }

  /** Returns the admin key ({@code swa}, for system-wide authority). */
  public KeySet swa() {
    return view().swa();
  }

  /** Returns the guard policy of a device or service, or empty if it is unguarded. */
  public Optional<GuardPolicy> guard(String device) {
    return Optional.ofNullable(view().guards.get(device));
  }

  /**
   * Returns an RSA key's serial: the first 16 bytes of the SHA-256 of its SubjectPublicKeyInfo, in
   * hex.
   */
  public static String serial(RSAPublicKey key) {
    return Octets.of(key.getEncoded()).sha256().hex().substring(0, 32);
  }
}
