package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A key in a ceremony plan.
 *
 * @param purpose as {@link Purposes#field}; {@code admin} for the admin key
 * @param bits the length of N: 2048, 3072 or 4096; 256 for an Ed25519 key
 * @param threshold the number t of devices needed to sign
 * @param algorithms the allowed algorithm labels by mode ({@code parallel}, {@code serial}); a
 *     missing mode is forbidden and gets no shares
 * @param family the sharing family for parallel mode, {@code add}, {@code poly} or, for Ed25519,
 *     {@code frost}; empty for the default
 * @param devices the devices that get shares; the i-th has index i
 * @param quorums the number of approvers needed at each device
 * @param digestOnly as in {@link io.countersign.protocol.evidence.KeyRecord}
 * @param lead the device that deals the key; it briefly knows the whole key, so it should belong to
 *     the key's owner. Empty for the plan's lead device
 * @param existing the key to import, or {@link Existing#NONE}
 */
public record PlanKey(
    String name,
    String purpose,
    int bits,
    int threshold,
    Map<String, List<String>> algorithms,
    String family,
    List<String> devices,
    Map<String, Integer> quorums,
    boolean digestOnly,
    String lead,
    Existing existing) {
  /**
   * The location of a key to import, on the lead device's machine.
   *
   * @param file the absolute path of the key file; empty for a new key
   * @param passphrase the absolute path of a file whose first line decrypts the key; empty if the
   *     key is not encrypted
   */
  public record Existing(String file, String passphrase) {
    /** No import: the lead device generates the key. */
    public static final Existing NONE = new Existing("", "");
  }

  public PlanKey {
    algorithms = sorted(algorithms);
    devices = List.copyOf(devices);
    quorums = sorted(quorums);
  }

  /** Creates a key with the default sharing family. */
  public PlanKey(
      String name,
      String purpose,
      int bits,
      int threshold,
      Map<String, List<String>> algorithms,
      List<String> devices,
      Map<String, Integer> quorums,
      boolean digestOnly,
      String lead,
      Existing existing) {
    this(
        name,
        purpose,
        bits,
        threshold,
        algorithms,
        "",
        devices,
        quorums,
        digestOnly,
        lead,
        existing);
  }

  /** Creates a new key that the plan's lead device deals. */
  public PlanKey(
      String name,
      String purpose,
      int bits,
      int threshold,
      Map<String, List<String>> algorithms,
      List<String> devices,
      Map<String, Integer> quorums,
      boolean digestOnly) {
    this(
        name,
        purpose,
        bits,
        threshold,
        algorithms,
        devices,
        quorums,
        digestOnly,
        "",
        Existing.NONE);
  }

  /**
   * Returns a copy that generates a key instead of importing one, so that a rehearsal never touches
   * a real key.
   */
  PlanKey asNew() {
    return new PlanKey(
        name,
        purpose,
        bits,
        threshold,
        algorithms,
        family,
        devices,
        quorums,
        digestOnly,
        type().hasDealer() ? lead : "",
        Existing.NONE);
  }

  /**
   * @throws IllegalArgumentException if {@link #purpose} is not valid, which a {@link Plan}
   *     excludes
   */
  public Purposes purposes() {
    return Purposes.ofField(purpose);
  }

  public Threshold tOfN() {
    return new Threshold(threshold, devices.size());
  }

  /** Returns false for a new Ed25519 key, which its devices generate together. */
  public boolean hasDealer() {
    return type().hasDealer() || existed();
  }

  KeyType type() {
    return family.equals(Family.FROST.label()) ? KeyType.ED25519 : KeyType.RSA;
  }

  /** Returns true if the key is imported. */
  public boolean existed() {
    return !existing.equals(Existing.NONE);
  }

  /**
   * Returns true if these are the families that the key needs. For an imported key, {@code plain}
   * may replace {@code add}; that depends on its primes, which only the lead device sees.
   */
  boolean isDealtIn(List<String> labels) {
    List<String> plain =
        families().stream()
            .map(family -> family == Family.ADD ? Family.PLAIN : family)
            .map(Family::label)
            .toList();
    return labels.equals(families().stream().map(Family::label).toList())
        || existed() && !families().contains(Family.MULT) && labels.equals(plain);
  }

  /**
   * Returns the families that its modes need, in the order of {@link Family}. An imported key may
   * get {@code plain} instead of {@code add}.
   */
  public List<Family> families() {
    return Stream.of(SigningMode.values())
        .filter(mode -> algorithms.containsKey(mode.label()))
        .map(mode -> mode == SigningMode.SERIAL ? Family.MULT : parallel())
        .sorted()
        .toList();
  }

  private Family parallel() {
    if (!family.isEmpty()) {
      return Family.fromLabel(family);
    }
    // A polynomial needs safe primes, which an imported key may not have.
    return existed() && devices.size() <= PerfectHashFamily.DEVICES_MAX
        ? Family.ADD
        : Family.forParallel(tOfN());
  }

  /** The index of a device in this key, from 1. */
  public Optional<Integer> indexOf(String device) {
    int index = devices.indexOf(device);
    return index < 0 ? Optional.empty() : Optional.of(index + 1);
  }

  private static <T> Map<String, T> sorted(Map<String, T> map) {
    return Collections.unmodifiableMap(new TreeMap<>(map));
  }
}
