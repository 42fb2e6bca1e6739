package io.countersign.protocol.evidence;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The record of a ring: who its parties are, and its keys. Number 0 is pinned by the SHA-256 of its
 * payload in every node.conf; each later one is valid only when signed by the {@code swa} key
 * (DESIGN.md "Decided now" 3). This is the payload; {@link Ring} is the checked view that programs
 * use. A record that was written in version 2, as a list of changes, is resolved to this form when
 * it is read; {@link RecordDraft} chooses the version to write.
 *
 * @param v version of this form, 1
 * @param ring name of the ring
 * @param sequence 0 for the first record
 * @param previous SHA-256 of the payload before it in hex; 64 zeros for number 0
 * @param issued seconds since 1970
 * @param parties devices, agents' nodes, coordinators and requesters
 * @param agents people with cards
 * @param keys key sets; one is named {@code swa}
 * @param guards what its guarded devices need to hear; a device that none names has no guard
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

  /** What record number 0 has in the place of a hash. */
  public static final String NO_PREVIOUS = "0".repeat(64);

  /**
   * @param role {@code device}, {@code agents}, {@code coordinator}, {@code requester}, {@code
   *     heartbeat}, {@code satellite} or {@code message-server} (named {@code DEVICE-server})
   * @param address {@code host:port} of the node's cluster transport; empty for a requester, UDP
   *     for a heartbeat source and a satellite; of a device with a message server that of the link
   *     between them
   * @param identity SubjectPublicKeyInfo of the P-256 signature key, DER in hex
   * @param agreement SubjectPublicKeyInfo of the P-256 agreement key, DER in hex
   * @param tls the pinned TLS certificate, DER in hex
   * @param formerTls the TLS certificate before that one, DER in hex, as long as it is believed
   *     too: until all nodes and the party itself have this record; empty where it is not
   * @param revoked whether nothing counts any more that he says; for good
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

    /** The same party, revoked. */
    PartyEntry revokedNow() {
      return new PartyEntry(name, role, address, identity, agreement, tls, "", true);
    }

    /** The same party with other certificates. */
    PartyEntry renewed(String newTls, String newFormer) {
      return new PartyEntry(name, role, address, identity, agreement, newTls, newFormer, revoked);
    }
  }

  /** Agents who are not revoked, and until when their cards count, in seconds since 1970. */
  public Map<String, Long> cards() {
    Map<String, Long> ends = new LinkedHashMap<>();
    agents.stream().filter(a -> !a.revoked()).forEach(a -> ends.put(a.name(), a.notAfter()));
    return ends;
  }

  /**
   * @param device the device at which the agent is registered
   * @param node the agents' node that hosts his card
   * @param userKey SubjectPublicKeyInfo of the card's RSA user key, DER in hex
   * @param notAfter seconds since 1970: expiry of the card's certificate
   * @param keys names of the key sets for which he may approve (M19), and of no other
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

    /** The same agent, whose card counts until another time, in seconds since 1970. */
    public AgentEntry until(long time) {
      return new AgentEntry(name, device, node, userKey, time, revoked, keys);
    }

    /** The same agent, who may approve for a key or may not. */
    AgentEntry entitled(String key, boolean may) {
      if (keys.contains(key) == may) {
        return this;
      }
      List<String> his = new ArrayList<>(keys);
      boolean unused = may ? his.add(key) : his.remove(key);
      return new AgentEntry(name, device, node, userKey, notAfter, revoked, his);
    }
  }

  /**
   * @param record compact JWS of the {@link KeyRecord}: of record number 0 signed by the swa key,
   *     of a later one by the party that asked for it (M26), for the swa key signs all of this
   * @param families the public records of its families
   * @param holders of a later record: for each device of the key, in order, its signature of {@link
   *     KeyRecord#receipt}, 64 octets in hex; of record number 0 none, for all devices made that
   * @param deleted whether it signs nothing any more, for good; what it signed can be verified
   */
  public record KeyEntry(
      String record, List<PublicRecordEntry> families, List<String> holders, boolean deleted) {
    public KeyEntry {
      families = List.copyOf(families);
      holders = List.copyOf(holders);
    }

    /** A key that signs, of record number 0. */
    public KeyEntry(String record, List<PublicRecordEntry> families) {
      this(record, families, List.of(), false);
    }

    /** The same key, deleted. */
    KeyEntry deletedNow() {
      return new KeyEntry(record, families, holders, true);
    }

    /** Whether it is the same key, deleted or not. */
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
    agents = List.copyOf(agents);
    keys = List.copyOf(keys);
    guards = List.copyOf(guards);
  }
}
