package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The ring's next record, being written (I3): the one in force with changes. It is a document for
 * the swa key like any other; signed, it is for {@link Ring#next}. Thread: one.
 */
public final class RingChange {
  private final Ring ring;
  private final List<RingRecord.PartyEntry> parties;
  private final List<RingRecord.AgentEntry> agents;
  private final List<RingRecord.KeyEntry> keys;

  /** Of the keys, in the same order. */
  private final List<String> names;

  private final List<GuardPolicy> guards;

  private RingChange(Ring ring) {
    this.ring = ring;
    this.parties = new ArrayList<>(ring.record().parties());
    this.agents = new ArrayList<>(ring.record().agents());
    this.keys = new ArrayList<>(ring.record().keys());
    this.names = new ArrayList<>(ring.keys().stream().map(Ring.KeySet::name).toList());
    this.guards = new ArrayList<>(ring.record().guards());
  }

  /** No change yet of the record in force. */
  public static RingChange of(Ring ring) {
    return new RingChange(ring);
  }

  /**
   * Nothing counts any more that this party or agent says from now on; for good.
   *
   * @throws EvidenceException {@code ring-record:change} if there is none of that name, or it is
   *     revoked
   */
  public RingChange revoke(String name) {
    if (ring.party(name).isPresent()) {
      RingRecord.PartyEntry old = party(name);
      require(!old.revoked(), name + " is revoked already");
      parties.set(parties.indexOf(old), old.revokedNow());
      return this;
    }
    RingRecord.AgentEntry old = agent(name);
    require(!old.revoked(), name + " is revoked already");
    agents.set(
        agents.indexOf(old),
        new RingRecord.AgentEntry(
            name, old.device(), old.node(), old.userKey(), old.notAfter(), true, old.keys()));
    return this;
  }

  /**
   * A party has another TLS certificate from now on.
   *
   * @param keepFormer whether the one before is believed too, until the next renewal: so that the
   *     party hears of it; not where its key was stolen
   * @throws EvidenceException {@code ring-record:change} if there is no such party, or it is
   *     revoked, or it has that certificate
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
   * An agent's card counts for longer from now on.
   *
   * @throws EvidenceException {@code ring-record:change} if there is no such agent, he is revoked,
   *     or it counts as long already
   */
  public RingChange extend(String name, Instant until) {
    RingRecord.AgentEntry old = agent(name);
    require(!old.revoked(), name + " is revoked, and his card counts no more");
    require(
        until.getEpochSecond() > old.notAfter(),
        "the card of " + name + " counts until " + Instant.ofEpochSecond(old.notAfter()));
    agents.set(agents.indexOf(old), old.until(until.getEpochSecond()));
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
   * A guarded device needs to hear something else from now on.
   *
   * @throws EvidenceException {@code ring-record:change} if it has no guard
   */
  public RingChange guard(GuardPolicy policy) {
    require(
        ring.guard(policy.device()).isPresent(), policy.device() + " is no device with a guard");
    guards.replaceAll(old -> old.device().equals(policy.device()) ? policy : old);
    return this;
  }

  /**
   * The ring has one key more from now on (M26), or another swa key in the place of the one before.
   * Its devices hold their shares already.
   *
   * @param record what is agreed of it
   * @param families its public records
   * @param holders its devices' signatures of {@link KeyRecord#receipt}, as in {@link
   *     RingRecord.KeyEntry}
   * @param entitled names of the agents who may approve for it
   * @param asking identity key of the party that asks for it
   * @throws EvidenceException {@code ring-record:change} if there is a key of that name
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
    RingRecord.KeyEntry entry = new RingRecord.KeyEntry(signed.text(), families, holders, false);
    if (record.name().equals(RingRecord.SWA)) {
      keys.set(names.indexOf(RingRecord.SWA), entry);
    } else {
      require(!names.contains(record.name()), "there is a key " + record.name() + " already");
      keys.add(entry);
      names.add(record.name());
    }
    agents.replaceAll(agent -> agent.entitled(record.name(), entitled.contains(agent.name())));
    return this;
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
   * A key signs nothing from now on, for good, and its devices destroy their shares (M26). What it
   * signed can still be verified.
   *
   * @throws EvidenceException {@code ring-record:change} if there is no such key, it is deleted, or
   *     it is the swa key
   */
  public RingChange deleteKey(String name) {
    int at = names.indexOf(name);
    require(at >= 0, "there is no key '" + Name.printable(name) + "' in ring " + ring.name());
    require(!keys.get(at).deleted(), name + " is deleted already");
    keys.set(at, keys.get(at).deletedNow());
    return this;
  }

  /** Tells whether the next record would be the same as the current one. */
  public boolean changesNothing() {
    RingRecord last = ring.record();
    return parties.equals(last.parties())
        && agents.equals(last.agents())
        && keys.equals(last.keys())
        && guards.equals(last.guards());
  }

  /**
   * The record, checked but for its signature.
   *
   * @throws EvidenceException as {@link Ring#requireNext}
   */
  public RingRecord record(Instant now) {
    RingRecord last = ring.record();
    RingRecord next =
        new RingRecord(
            RingRecord.VERSION,
            last.ring(),
            last.sequence() + 1,
            ring.hash().hex(),
            Math.max(now.getEpochSecond(), last.issued()),
            parties,
            agents,
            keys,
            guards);
    ring.requireNext(next, Octets.of(Json.write(next)).sha256());
    return next;
  }

  /** What the swa key is to sign of a record: a document of purpose admin. */
  public static Jws.Unsigned unsigned(Ring ring, RingRecord record) {
    return Jws.unsigned(
        "RS256", RingRecord.TYPE, Ring.serial(ring.swa().publicKey()), Json.write(record));
  }

  private RingRecord.PartyEntry party(String name) {
    return parties.stream()
        .filter(p -> p.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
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
