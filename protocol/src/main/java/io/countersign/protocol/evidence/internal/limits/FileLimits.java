package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The limits of a key that signs files in one group of formats.
 *
 * @param rules the permitted values of the group's parameter, such as {@code namespace:git}; any
 *     value is permitted if there is none
 */
public record FileLimits(FormatGroup group, Compare compare, List<String> rules) {
  public static final String NAMESPACE = "namespace";
  public static final String FINGERPRINT = "fingerprint";

  public static final String NEEDS_UPGRADE =
      "the limit format needs records of version 6: run 'countersign ring upgrade' first";

  private static final Set<String> PURPOSES = Set.of(Purposes.DOCUMENT, "cms", "jws", "csr");

  /** The files that approvers must compare, strictest first. Records hold the number, from 1. */
  public enum Compare {
    ALWAYS,
    /** The files of which devices see only a hash, and so cannot check the format. */
    DIGESTS,
    OPTIONAL;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns nothing for a key that signs any format. */
  public static Optional<FileLimits> of(AccessPolicy.Limits limits) {
    return numbered(FormatGroup.values(), Bound.FORMAT.in(limits))
        .map(group ->
            new FileLimits(
                group,
                numbered(Compare.values(), Bound.COMPARE.in(limits)).orElse(Compare.DIGESTS),
                limits.permitted()));
  }

  /**
   * Returns the constant with a number from 1, or empty if there is none. A proposed change gets
   * here before its numbers are validated.
   */
  private static <T> Optional<T> numbered(T[] all, Optional<Integer> number) {
    return number.filter(n -> n >= 1 && n <= all.length).map(n -> all[n - 1]);
  }

  public static boolean areIn(AccessPolicy policy) {
    return policy.limits().stream().anyMatch(FileLimits::areIn);
  }

  /** Returns true if any of the limits is for files, and not for certificates. */
  public static boolean areIn(AccessPolicy.Limits limits) {
    return Bound.FORMAT.in(limits).isPresent()
        || Bound.COMPARE.in(limits).isPresent()
        || Stream.concat(limits.permitted().stream(), limits.excluded().stream())
            .anyMatch(rule -> rule(rule).isPresent());
  }

  /** Returns true if a document key without a format can get one beside its purposes and limits. */
  public static boolean canBeAdded(AccessPolicy.Limits limits, List<String> purposes) {
    return limits.isEmpty() && PURPOSES.containsAll(purposes);
  }

  /** Returns the normal form of a typed rule, if it is for a format's parameter. */
  static Optional<String> rule(String typed) {
    int colon = typed.indexOf(':');
    String value = typed.substring(colon + 1).strip();
    return switch (typed.substring(0, Math.max(colon, 0)).strip().toLowerCase(Locale.ROOT)) {
      case NAMESPACE -> Optional.of(NAMESPACE + ":" + value);
      case FINGERPRINT ->
          Optional.of(FINGERPRINT + ":" + value.replace(" ", "").toUpperCase(Locale.ROOT));
      default -> Optional.empty();
    };
  }

  /** Returns true if the namespace or fingerprint in a request's format parameters is permitted. */
  public boolean permits(Map<String, String> parameters) {
    String name = group == FormatGroup.SSHSIG ? NAMESPACE : FINGERPRINT;
    return rules.isEmpty() || rules.contains(name + ":" + parameters.getOrDefault(name, ""));
  }

  /**
   * Checks limits for which {@link #areIn} holds.
   *
   * @throws IllegalArgumentException if they contradict each other or the purposes
   */
  static void requireForm(AccessPolicy.Limits limits, List<String> purposes) {
    FileLimits files =
        of(limits)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "compare, namespace: and fingerprint: need the limit format, because a file in one format can be the signed bytes of another: set or clear them together"));
    LimitTerms.require(
        PURPOSES.containsAll(purposes)
            && (purposes.contains(Purposes.DOCUMENT) || purposes.contains(files.group.label())),
        "a key with a format has the purpose document or the format's own, and at most cms, jws and csr besides: use two keys");
    LimitTerms.require(
        limits.excluded().isEmpty()
            && Set.of(Bound.FORMAT.label(), Bound.COMPARE.label())
                .containsAll(limits.bounds().keySet()),
        "a key with a format takes only the limits compare and permit besides");
    for (String rule : files.rules) {
      LimitTerms.require(
          (files.group == FormatGroup.SSHSIG && rule.matches(NAMESPACE + ":[\\w@.+:/=-]{1,100}"))
              || (files.group == FormatGroup.OPENPGP
                  && rule.matches(FINGERPRINT + ":[0-9A-F]{40}")),
          "the format %s takes no rule '%s': sshsig takes namespace:NAME, and openpgp fingerprint: with 40 hex digits"
              .formatted(files.group.label(), Name.printable(rule)));
    }
    LimitTerms.require(
        files.compare != Compare.OPTIONAL
            || Set.of(FormatGroup.OPENPGP, FormatGroup.MINISIGN, FormatGroup.RAW)
                .contains(files.group),
        "only openpgp, minisign and raw take compare optional. The other formats sign unattended with compare digests");
  }

  /** Returns one clause for each way in which later limits allow more files. */
  public static List<String> relaxed(AccessPolicy.Limits before, AccessPolicy.Limits after) {
    FileLimits was = of(before).orElse(null);
    FileLimits is = of(after).orElse(null);
    if (was == null) {
      return List.of();
    }
    if (is == null || is.group != was.group) {
      return List.of(
          "it signs %s instead of %s"
              .formatted(is == null ? "any format" : is.group.label(), was.group.label()));
    }
    List<String> reasons = new ArrayList<>();
    if (is.compare.compareTo(was.compare) > 0) {
      reasons.add("its approvers must compare fewer files");
    }
    if (!was.rules.isEmpty() && (is.rules.isEmpty() || !was.rules.containsAll(is.rules))) {
      reasons.add("more is permitted than " + String.join(", ", was.rules));
    }
    return List.copyOf(reasons);
  }
}
