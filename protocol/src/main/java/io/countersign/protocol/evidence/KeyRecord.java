package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The administrative record of one key set (A1): its payload octets' SHA-256 is the recordId that
 * every session id binds, and with it every vote, proof and partial signature binds purpose, policy
 * and people. Signed by the {@code swa} key, the {@code swa} key's own record by itself.
 *
 * @param v format version: 1, or 2 where {@link Purposes#recordVersion} needs it; the fields are
 *     the same
 * @param name name of the key set
 * @param version counts changes of this record from 1
 * @param purpose the key's purposes, as {@link Purposes#field}
 * @param threshold t
 * @param families {@code add}, {@code plain} or {@code poly}, and/or {@code mult}, to the hex keyId
 *     of their public record, all over one N
 * @param algorithms mode ({@code parallel}, {@code serial}) to the allowed algorithm labels (A8); a
 *     mode that is missing is not allowed
 * @param devices ascending by index, from 1, without gaps
 * @param quorums device name to the number of agents needed there, at least 2 (M24)
 * @param digestOnly whether a key of purpose {@code document} signs any bytes, also by their digest
 *     alone; otherwise it signs only content that its devices inspect
 * @param imported whether the key existed whole before it was dealt: whoever kept a copy of it
 *     signs without the ring, and no record shows that (issue 4, "Existing keys")
 */
@ReadsUpTo(KeyRecord.LATEST_VERSION)
public record KeyRecord(
    int v,
    String name,
    int version,
    String purpose,
    int threshold,
    Map<String, String> families,
    Map<String, List<String>> algorithms,
    List<Device> devices,
    Map<String, Integer> quorums,
    boolean digestOnly,
    boolean imported) {
  public static final String TYPE = "countersign-key+jws";
  public static final int VERSION = 1;
  static final int LATEST_VERSION = 2;
  public static final int MAX_CHARS = 256 * 1024;

  /** Fewest agents that any device asks (M24): no single person's card is enough. */
  public static final int MIN_QUORUM = 2;

  /** Most agents that a device can ask: so many approvals are read with one request. */
  public static final int MAX_QUORUM = 32;

  /** The names of all purposes. */
  public static final Set<String> PURPOSES = Set.copyOf(Purposes.KNOWN);

  /**
   * A device of this key. The index belongs to the key, not to the ring.
   *
   * @param index 1 to n
   * @param serial serial of the identity key, 32 hex digits
   * @param identity SubjectPublicKeyInfo of the identity key, DER in hex
   */
  public record Device(int index, String name, String serial, String identity) {}

  public KeyRecord {
    families = Map.copyOf(families);
    algorithms = Map.copyOf(algorithms);
    devices = List.copyOf(devices);
    quorums = Map.copyOf(quorums);
    check(
        v >= VERSION && v <= LATEST_VERSION,
        "version " + v + ", this program knows " + VERSION + " to " + LATEST_VERSION);
    Name.require("key", name);
    check(version >= 1, "record version must be at least 1, got " + version);
    checkPurposes(v, purpose);
    int n = devices.size();
    check(threshold >= 2 && threshold <= n, "need 2 <= t <= n, got t=" + threshold + " n=" + n);
    check(!families.isEmpty(), "no sharing family");
    Set<String> names = new HashSet<>();
    Set<String> serials = new HashSet<>();
    for (int i = 0; i < n; i++) {
      Device device = devices.get(i);
      Name.require("device", device.name());
      check(device.index() == i + 1, "device indices must be 1.." + n + " in order");
      check(names.add(device.name()), "device " + device.name() + " twice");
      check(serials.add(device.serial()), "device serial " + device.serial() + " twice");
      Integer need = quorums.get(device.name());
      check(
          need != null && need >= MIN_QUORUM,
          device.name() + " needs " + need + " agents, never below " + MIN_QUORUM);
    }
    check(quorums.keySet().equals(names), "quorums must name exactly the devices");
    checkModes(families.keySet(), algorithms);
    check(
        imported || !families.containsKey(Family.PLAIN.label()),
        "family plain is for imported keys alone");
  }

  public Purposes purposes() {
    return Purposes.ofField(purpose);
  }

  /** Tells whether the key signs any bytes of any size, whatever other purposes it has. */
  public boolean signsAnything() {
    return digestOnly && purposes().contains(Purposes.DOCUMENT);
  }

  private static void checkPurposes(int v, String purpose) {
    try {
      int needed = Purposes.ofField(purpose).recordVersion();
      check(v == needed, "version " + v + ", but purpose " + purpose + " has version " + needed);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("key-record", String.valueOf(e.getMessage()));
    }
  }

  /**
   * What a device's identity key signs when it has checked its shares of a further key and has them
   * at rest (M26). Without that of each of its devices the key does not come into the ring's
   * record, or whoever asks for a record could pass off a key that he made himself.
   *
   * @param ring name of the ring that gets the key
   */
  public Octets receipt(String ring, String device) {
    return new Enc()
        .text("countersign/shares-held")
        .text(ring)
        .text(device)
        .octets(Octets.of(Json.write(this)).sha256())
        .toOctets();
  }

  /** One family for a mode at the most, and one for each mode that is allowed. */
  private static void checkModes(Set<String> families, Map<String, List<String>> algorithms) {
    try {
      Map<SigningMode, Family> sharings = new EnumMap<>(SigningMode.class);
      for (String label : families) {
        Family family = Family.fromLabel(label);
        Family other = sharings.put(family.mode(), family);
        check(other == null, "two families for mode " + family.mode().label());
      }
      algorithms.forEach(
          (mode, labels) -> {
            check(sharings.containsKey(SigningMode.fromLabel(mode)), "no family for mode " + mode);
            labels.forEach(SignatureAlgorithm::fromLabel);
          });
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("key-record", Name.printable(String.valueOf(e.getMessage())));
    }
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("key-record", detail);
    }
  }
}
