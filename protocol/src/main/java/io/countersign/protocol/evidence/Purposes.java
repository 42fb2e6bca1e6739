package io.countersign.protocol.evidence;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The purposes of a key: a non-empty set of {@link #KNOWN} names, in that order.
 *
 * <p>Key records, plans and API answers hold it in their field {@code purpose}, separated by commas
 * ({@link #field}), so a key with one purpose is written as that name.
 */
public record Purposes(List<String> names) {
  public static final String DOCUMENT = "document";

  /** The purpose of the admin key, {@link RingRecord#SWA}. It is never combined with another. */
  public static final String ADMIN = "admin";

  /** The purpose of a request that opens locked shares. No key lists it. */
  public static final String UNLOCK = "unlock";

  /** The purpose of a key that opens capsules and never signs. It is never combined either. */
  public static final String UNWRAP = "unwrap";

  /**
   * The purpose of a key that signs only licences. It is never combined: others could forge one.
   */
  public static final String LICENCE = "licence";

  public static final List<String> KNOWN =
      List.of(
          DOCUMENT,
          ADMIN,
          "x509",
          "crl",
          "ocsp",
          "csr",
          "cms",
          "jws",
          "timestamp",
          UNWRAP,
          LICENCE,
          "ssh");

  private static final List<String> OF_VERSION_1 =
      List.of(DOCUMENT, ADMIN, "x509", "crl", "cms", "jws", "timestamp");

  /**
   * @throws IllegalArgumentException if there is no name, one is unknown, or {@code admin}, {@code
   *     unwrap} or {@code licence} is not alone
   */
  public Purposes {
    String known = "; the purposes are " + String.join(", ", KNOWN);
    if (names.isEmpty()) {
      throw new IllegalArgumentException("no purpose" + known);
    }
    for (String name : names) {
      if (!KNOWN.contains(name)) {
        throw new IllegalArgumentException(
            "unknown purpose '" + Name.printable(name) + "'" + known);
      }
    }
    names = KNOWN.stream().filter(names::contains).toList();
    for (String alone : List.of(ADMIN, UNWRAP, LICENCE)) {
      if (names.contains(alone) && names.size() > 1) {
        throw new IllegalArgumentException("purpose " + alone + " cannot be combined with another");
      }
    }
  }

  /**
   * Reads names as people type them: in any order and letter case, separately or with commas.
   *
   * @throws IllegalArgumentException as the constructor
   */
  public static Purposes of(Collection<String> typed) {
    return new Purposes(
        typed.stream()
            .flatMap(text -> List.of(text.split("[,\\s]+", -1)).stream())
            .filter(name -> !name.isEmpty())
            .map(name -> name.toLowerCase(Locale.ROOT))
            .toList());
  }

  /**
   * Reads exactly what {@link #field} writes.
   *
   * @throws IllegalArgumentException as the constructor, or if the text has another form
   */
  public static Purposes ofField(String field) {
    Purposes purposes = new Purposes(List.of(field.split(",", -1)));
    if (!purposes.field().equals(field)) {
      throw new IllegalArgumentException(
          "purposes '" + Name.printable(field) + "' must be written " + purposes.field());
    }
    return purposes;
  }

  public boolean contains(String purpose) {
    return names.contains(purpose);
  }

  /** Returns the value for a {@code purpose} field. */
  public String field() {
    return String.join(",", names);
  }

  /** Returns the lowest version of {@link KeyRecord} that can hold these purposes. */
  public int recordVersion() {
    if (contains("ssh")) {
      return KeyRecord.LATEST_VERSION;
    }
    return names.size() == 1 && OF_VERSION_1.containsAll(names) ? 1 : 2;
  }

  @Override
  public String toString() {
    return String.join(", ", names);
  }
}
