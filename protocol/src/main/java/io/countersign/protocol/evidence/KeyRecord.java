package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Printable;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The signed metadata of one key: its purposes, threshold, devices and quorums. Every session id
 * includes the SHA-256 of this payload (the recordId), which binds each vote, proof and partial
 * signature to this policy. See {@link RingRecord.KeyEntry} for who signs it.
 *
 * @param v format version: {@link Purposes#recordVersion}, or 4 for an Ed25519 key. It is also the
 *     lowest version of the ring's later records, so there is no 3; the fields are the same
 * @param name name of the key
 * @param version revision number of this metadata, from 1
 * @param purpose the key's purposes, as {@link Purposes#field}
 * @param threshold t, the number of devices needed to sign
 * @param families maps each sharing family (one of {@code add}, {@code plain} and {@code poly},
 *     and/or {@code mult}) to the hex keyId of its public record; all have the same modulus
 * @param algorithms maps each allowed mode ({@code parallel}, {@code serial}) to its allowed
 *     algorithm labels
 * @param devices ascending by index, from 1, without gaps
 * @param quorums maps each device name to the number of approvals it needs, at least 2
 * @param digestOnly true if a key of purpose {@code document} signs any bytes, even by digest
 *     alone; otherwise it signs only content that its devices inspect
 * @param imported true if the key existed before it was split, so that anyone with a copy can sign
 *     without the ring and without a trace
 * @param minisignId the key id of a key from minisign, which chooses it at random: 16 upper-case
 *     hex digits. Null for any other key
 */
@MayLack("minisignId")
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
    boolean imported,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String minisignId) {
  public static final String TYPE = "countersign-key+jws";
  public static final int VERSION = 1;
  static final int LATEST_VERSION = 4;
  public static final int MAX_CHARS = 256 * 1024;

  /** Minimum quorum at any device, so that one person's card is never enough. */
  public static final int MIN_QUORUM = 2;

  /** Maximum quorum at a device, which is the number of approvals read per request. */
  public static final int MAX_QUORUM = 32;

  /** The names of all purposes. */
  public static final Set<String> PURPOSES = Set.copyOf(Purposes.KNOWN);

  /**
   * A device that holds a share of this key. Its index is specific to the key.
   *
   * @param index 1 to n
   * @param serial serial of the identity key, 32 hex digits
   * @param identity SubjectPublicKeyInfo of the identity key, DER in hex
   */
  public record Device(int index, String name, String serial, String identity) {}

  public KeyRecord {
    families = Map.copyOf(families);
    algorithms =
        algorithms.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(Map.Entry::getKey, e -> List.copyOf(e.getValue())));
    devices = List.copyOf(devices);
    quorums = Map.copyOf(quorums);
    check(
        v >= VERSION && v <= LATEST_VERSION,
        "version " + v + ", this program knows " + VERSION + " to " + LATEST_VERSION);
    Name.require("key", name);
    check(version >= 1, "record version must be at least 1, got " + version);
    KeyType type = typeOf(families.keySet());
    checkPurposes(v, purpose, type);
    int n = devices.size();
    check(threshold >= 2 && threshold <= n, "need 2 <= t <= n, got t=" + threshold + " n=" + n);
    Set<String> names = new HashSet<>();
    Set<String> serials = new HashSet<>();
    for (int i = 0; i < n; i++) {
      Device device = devices.get(i);
      Name.require("device", device.name());
      check(device.index() == i + 1, "device indices must be 1.." + n + " in order");
      check(names.add(device.name()), "device " + device.name() + " is listed twice");
      check(serials.add(device.serial()), "device serial " + device.serial() + " is listed twice");
      Integer need = quorums.get(device.name());
      check(
          need != null && need >= MIN_QUORUM,
          device.name() + " needs " + need + " agents, never below " + MIN_QUORUM);
    }
    check(quorums.keySet().equals(names), "quorums must name exactly the devices");
    checkModes(families.keySet(), algorithms, version > 1);
    type.objection(Purposes.ofField(purpose), algorithms).ifPresent(why -> check(false, why));
    check(
        minisignId == null
            || (imported && type == KeyType.ED25519 && minisignId.matches("[0-9A-F]{16}")),
        "a minisign key id has 16 hex digits, and belongs to an imported Ed25519 key");
    check(
        imported || !families.containsKey(Family.PLAIN.label()),
        "family plain is for imported keys alone");
    check(
        !purpose.equals(Purposes.UNWRAP)
            || (!imported
                && !algorithms.getOrDefault(SigningMode.PARALLEL.label(), List.of()).isEmpty()),
        "a key of purpose unwrap is never imported, and needs mode parallel");
  }

  /** Creates the metadata of a key that does not come from minisign. */
  public KeyRecord(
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
    this(
        v,
        name,
        version,
        purpose,
        threshold,
        families,
        algorithms,
        devices,
        quorums,
        digestOnly,
        imported,
        null);
  }

  public Purposes purposes() {
    return Purposes.ofField(purpose);
  }

  private static KeyType typeOf(Set<String> families) {
    try {
      return KeyType.ofFamilies(families);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("key-record", Printable.cause(e));
    }
  }

  /** Returns true for a key of purpose {@code unwrap}, which never signs. */
  public boolean unwraps() {
    return purpose.equals(Purposes.UNWRAP);
  }

  /** Returns true if the key signs any bytes of any size, whatever other purposes it has. */
  public boolean signsAnything() {
    return digestOnly && purposes().contains(Purposes.DOCUMENT);
  }

  private static void checkPurposes(int v, String purpose, KeyType type) {
    try {
      int needed = type.recordVersion(Purposes.ofField(purpose));
      check(v == needed, "version " + v + ", but purpose " + purpose + " has version " + needed);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("key-record", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the bytes that a device signs once it has verified and stored its shares of an added
   * key. The key enters the configuration only with a receipt from each of its devices; otherwise a
   * requester could pass off a key that they generated themselves.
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

  /**
   * Requires at most one sharing family per mode, and one for each allowed mode. A key keeps mode
   * serial when a resharing drops {@code mult}.
   */
  private static void checkModes(
      Set<String> families, Map<String, List<String>> algorithms, boolean revised) {
    try {
      Map<SigningMode, Family> sharings = new EnumMap<>(SigningMode.class);
      for (String label : families) {
        Family family = Family.fromLabel(label);
        Family other = sharings.put(family.mode(), family);
        check(other == null, "two families for mode " + family.mode().label());
      }
      algorithms.forEach((mode, labels) -> {
        SigningMode wanted = SigningMode.fromLabel(mode);
        check(
            sharings.containsKey(wanted) || (revised && wanted == SigningMode.SERIAL),
            "no family for mode " + mode);
        labels.forEach(SignatureAlgorithm::fromLabel);
      });
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("key-record", Printable.cause(e));
    }
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("key-record", detail);
    }
  }
}
