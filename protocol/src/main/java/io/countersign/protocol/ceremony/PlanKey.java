package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Purposes;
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
 * A key to be dealt.
 *
 * @param purpose as {@link Purposes#field}; {@code admin} for the swa key
 * @param bits of N: 2048, 3072 or 4096
 * @param threshold t of the devices
 * @param algorithms mode ({@code parallel}, {@code serial}) to the labels that are allowed; a mode
 *     that is missing is not, and its family is not dealt
 * @param family of the shares for parallel signing, {@code add} or {@code poly}; empty for the one
 *     that suits threshold and devices
 * @param devices that get shares; the i-th has index i
 * @param quorums device to the number of agents needed there
 * @param digestOnly as in {@link io.countersign.protocol.evidence.KeyRecord}
 * @param lead device that deals it and knows it whole for that moment, so one of its owner's (M30);
 *     empty for the plan's
 * @param existing the key that users have already and that this one shall be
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
   * Where the lead finds a key that existed before its ring, on its own machine.
   *
   * @param file whole path; empty for a new key
   * @param passphrase whole path of the file whose first line opens an encrypted key, else empty
   */
  public record Existing(String file, String passphrase) {
    /** The key is new: the lead makes it. */
    public static final Existing NONE = new Existing("", "");
  }

  public PlanKey {
    algorithms = sorted(algorithms);
    devices = List.copyOf(devices);
    quorums = sorted(quorums);
  }

  /** A key of the family that suits it. */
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

  /** A new key that the plan's lead deals. */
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

  /** The same, but that it is a new one: no rehearsal touches a key that exists. */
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
        lead,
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

  /** Whether the key existed whole before its ring. */
  public boolean existed() {
    return !existing.equals(Existing.NONE);
  }

  /**
   * Whether it can be dealt in these families. The primes of a key that existed decide whether
   * {@code add} is possible or only {@code plain} (CRYPTO.md A22); nobody but the lead sees them.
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
   * The families that its modes need, in the order of {@link Family}; of a key that existed {@code
   * plain} may have to stand for {@code add}.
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
    // The primes of a key that existed need not be safe, as a polynomial wants them.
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
