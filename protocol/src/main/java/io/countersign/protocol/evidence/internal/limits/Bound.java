package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The numeric limits of a key. Their labels are those of records, options and ring files. Records
 * hold durations in seconds.
 */
public enum Bound {
  MAX_LIFETIME("max-lifetime", 1, Integer.MAX_VALUE),
  MAX_BACKDATING("max-backdating", 1, Integer.MAX_VALUE),
  MAX_PATH_LENGTH("max-path-length", Bound.NO_CA, 16),
  MIN_KEY_BITS("min-key-bits", 1024, 15360),
  MAX_CRL_VALIDITY("max-crl-validity", 1, Integer.MAX_VALUE),
  MAX_OCSP_VALIDITY("max-ocsp-validity", 1, Integer.MAX_VALUE),
  TIME_TOLERANCE("time-tolerance", 1, 3600),
  /** Machines approve only what they have validated. The value is the number of a profile. */
  ACME("acme", 1, 2),
  /** The value is the number of a {@link FormatGroup}. */
  FORMAT("format", 1, FormatGroup.values().length),
  /** The value is the number of a {@link FileLimits.Compare}. */
  COMPARE("compare", 1, FileLimits.Compare.values().length);

  /** The value of {@link #MAX_PATH_LENGTH} that forbids CA certificates. */
  public static final int NO_CA = -1;

  /** How people write {@link #NO_CA}. */
  public static final String NO_CA_TEXT = "no-ca";

  /** The value of {@link #TIME_TOLERANCE} for a key that sets none. */
  public static final int DEFAULT_TOLERANCE = 5;

  private final String label;
  private final int least;
  private final int most;

  Bound(String label, int least, int most) {
    this.label = label;
    this.least = least;
    this.most = most;
  }

  public static Optional<Bound> labelled(String label) {
    return Arrays.stream(values()).filter(bound -> bound.label.equals(label)).findFirst();
  }

  public String label() {
    return label;
  }

  /** Returns the value that the limits set. */
  public Optional<Integer> in(AccessPolicy.Limits limits) {
    return Optional.ofNullable(limits.bounds().get(label));
  }

  /**
   * Reads a value as people type it. A duration needs its unit.
   *
   * @throws IllegalArgumentException if it is malformed or out of range
   */
  public int parse(String typed) {
    String text = typed.strip();
    if (!words().isEmpty()) {
      return require(words().indexOf(text.toLowerCase(Locale.ROOT)) + 1L);
    }
    if (this == MAX_PATH_LENGTH && text.equalsIgnoreCase(NO_CA_TEXT)) {
      return NO_CA;
    }
    boolean number = text.matches("[0-9]{1,9}");
    if (isDuration() == number) {
      throw new IllegalArgumentException(
          "%s must be %s, got '%s'"
              .formatted(
                  label,
                  isDuration() ? "a duration with its unit, such as 30s or 90d" : range(),
                  Name.printable(text)));
    }
    return require(
        number ? Integer.parseInt(text) : Durations.parse(text, ChronoUnit.SECONDS).toSeconds());
  }

  /**
   * Returns the value.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  int require(long value) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(label + " must be " + range());
    }
    return (int) value;
  }

  /** Returns the names of the values from 1 on, if people type names. */
  private List<String> words() {
    return switch (this) {
      case ACME -> List.of("server", "server-client");
      case FORMAT -> Arrays.stream(FormatGroup.values()).map(FormatGroup::label).toList();
      case COMPARE ->
          Arrays.stream(FileLimits.Compare.values()).map(FileLimits.Compare::label).toList();
      default -> List.of();
    };
  }

  private String range() {
    if (!words().isEmpty()) {
      return String.join(" or ", words());
    }
    if (this == MAX_PATH_LENGTH) {
      return NO_CA_TEXT + ", or 0 to " + most;
    }
    return text(least) + " to " + (most == Integer.MAX_VALUE ? "68 years" : text(most));
  }

  /** Returns a value as {@link #parse} reads it. */
  public String text(int value) {
    if (!words().isEmpty()) {
      return value < least || value > most ? String.valueOf(value) : words().get(value - least);
    }
    if (isDuration()) {
      return Durations.text(Duration.ofSeconds(value));
    }
    return value == NO_CA ? NO_CA_TEXT : String.valueOf(value);
  }

  private boolean isDuration() {
    return words().isEmpty() && this != MAX_PATH_LENGTH && this != MIN_KEY_BITS;
  }

  /** Returns true if the later limits allow something that this bound forbade in the earlier. */
  boolean isRelaxed(AccessPolicy.Limits was, AccessPolicy.Limits is) {
    if (this == TIME_TOLERANCE) {
      // Only a tolerance that is set keeps the purpose cms from the key.
      return in(is).orElse(DEFAULT_TOLERANCE) > in(was).orElse(DEFAULT_TOLERANCE)
          || (in(was).isPresent() && in(is).isEmpty());
    }
    return this == MIN_KEY_BITS
        ? in(is).orElse(0) < in(was).orElse(0)
        : in(is).map(Long::valueOf).orElse(Long.MAX_VALUE)
            > in(was).map(Long::valueOf).orElse(Long.MAX_VALUE);
  }
}
