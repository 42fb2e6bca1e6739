package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.Index;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The payload of a ring's configuration record: its parties, agents, keys and guards. Record 0 is
 * pinned by its SHA-256 in every node.conf, and each later one must be signed by the admin key,
 * {@code swa}. Programs use the validated view, {@link Ring}. A version 2 record, which lists only
 * changes, is expanded to this form when read; {@link RecordDraft} chooses the version to write.
 *
 * @param v version of this form, 1
 * @param ring name of the ring
 * @param sequence 0 for the first record
 * @param previous SHA-256 of the preceding payload in hex; 64 zeros for record 0
 * @param issued epoch seconds
 * @param parties nodes and requesters
 * @param agents approvers and their cards
 * @param keys the ring's keys, including {@code swa}
 * @param guards the guard policies; a device without one is unguarded
 */
public record RingRecord(
    int v,
    String ring,
    long sequence,
    String previous,
    long issued,
    List<PartyEntry> parties,
    List<AgentEntry> agents,
    List<KeyEntry> keys,
    List<GuardPolicy> guards) {
  public static final String TYPE = "countersign-ring+jws";
  public static final int VERSION = 1;
  public static final String SWA = "swa";

  private static final Index<AgentEntry> BY_KEY = Index.byEach(AgentEntry::keys);

  /** The value of {@code previous} in record 0. */
  public static final String NO_PREVIOUS = "0".repeat(64);

  /**
   * A node or requester.
   *
   * @param role {@code device}, {@code agents}, {@code coordinator}, {@code requester}, {@code
   *     heartbeat}, {@code satellite} or {@code message-server} (named {@code DEVICE-server})
   * @param address {@code host:port} of the cluster transport; UDP for a heartbeat source or
   *     satellite; the link to its message server for a device that has one; empty for a requester
   * @param identity SubjectPublicKeyInfo of the P-256 signature key, DER in hex
   * @param agreement SubjectPublicKeyInfo of the P-256 agreement key, DER in hex
   * @param tls the pinned TLS certificate, DER in hex
   * @param formerTls the previous TLS certificate, DER in hex, if it is still trusted while this
   *     record spreads; otherwise empty
   * @param revoked true if the party is permanently revoked
   */
  public record PartyEntry(
      String name,
      String role,
      String address,
      String identity,
      String agreement,
      String tls,
      String formerTls,
      boolean revoked) {

    /** Returns a revoked copy. */
    public PartyEntry revokedNow() {
      return new PartyEntry(name, role, address, identity, agreement, tls, "", true);
    }

    /** Returns a copy with other certificates. */
    PartyEntry renewed(String newTls, String newFormer) {
      return new PartyEntry(name, role, address, identity, agreement, newTls, newFormer, revoked);
    }
  }

  /** Returns the registrations with the right for a key, revoked or not. */
  public List<AgentEntry> agentsFor(String key) {
    return BY_KEY.all(agents, key);
  }

  /** Returns the card expiry of each unrevoked agent, in epoch seconds. */
  public Map<String, Long> cards() {
    Map<String, Long> ends = new LinkedHashMap<>();
    agents.stream().filter(a -> !a.revoked()).forEach(a -> ends.put(a.name(), a.notAfter()));
    return ends;
  }

  /**
   * An authorizing agent (approver).
   *
   * @param device the device at which the agent is registered
   * @param node the approvers' node that hosts their card
   * @param userKey SubjectPublicKeyInfo of the card's RSA user key, DER in hex
   * @param notAfter expiry of the card's certificate, in epoch seconds
   * @param keys names of the only keys for which they may approve
   */
  public record AgentEntry(
      String name,
      String device,
      String node,
      String userKey,
      long notAfter,
      boolean revoked,
      List<String> keys) {
    public AgentEntry {
      keys = List.copyOf(keys);
    }

    /** Returns a copy with another card expiry, in epoch seconds. */
    public AgentEntry until(long time) {
      return new AgentEntry(name, device, node, userKey, time, revoked, keys);
    }

    /** Returns a revoked copy. */
    public AgentEntry revokedNow() {
      return new AgentEntry(name, device, node, userKey, notAfter, true, keys);
    }

    /** Returns a copy with the right to approve for a key granted or removed. */
    public AgentEntry entitled(String key, boolean may) {
      if (keys.contains(key) == may) {
        return this;
      }
      List<String> rights = new ArrayList<>(keys);
      var _ = may ? rights.add(key) : rights.remove(key);
      return new AgentEntry(name, device, node, userKey, notAfter, revoked, rights);
    }
  }

  /**
   * A key with its metadata and public data.
   *
   * @param record compact JWS of the {@link KeyRecord}. It is signed by the admin key in record 0,
   *     by the requesting party for a key added later (the admin key signs the enclosing record),
   *     and by the key itself after a {@link KeyRevision}
   * @param families the public records of its sharings
   * @param holders for a key added later, each device's signature of {@link KeyRecord#receipt}, in
   *     device order, 64 bytes in hex; empty in record 0, which all devices created together
   * @param deleted true if the key is permanently deleted; its past signatures stay verifiable
   */
  public record KeyEntry(
      String record, List<PublicRecordEntry> families, List<String> holders, boolean deleted) {
    public KeyEntry {
      // metadata() looks this long text up for every record, and would compare a copy in full.
      record = record.intern();
      families = List.copyOf(families);
      holders = List.copyOf(holders);
    }

    /** Creates an active key for record 0. */
    public KeyEntry(String record, List<PublicRecordEntry> families) {
      this(record, families, List.of(), false);
    }

    /** Returns the key's metadata, without verifying its signature. */
    public KeyRecord metadata() {
      return KeySets.metadata(record);
    }

    /** Returns a deleted copy. */
    KeyEntry deletedNow() {
      return new KeyEntry(record, families, holders, true);
    }

    /** Returns true if the entries are equal apart from {@code deleted}. */
    boolean isSame(KeyEntry other) {
      return record.equals(other.record)
          && families.equals(other.families)
          && holders.equals(other.holders);
    }
  }

  public RingRecord {
    if (v != VERSION) {
      throw new EvidenceException(
          "ring-record", "version " + v + ", this program knows " + VERSION);
    }
    Name.require("ring", ring);
    parties = List.copyOf(parties);
    agents = BY_KEY.copyOf(agents);
    keys = List.copyOf(keys);
    guards = List.copyOf(guards);
  }
}
