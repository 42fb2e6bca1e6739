package io.countersign.client.ca;

import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A named set of choices for certificates: a built-in one, or a team's own from a file. It has
 * usages and policies, and {@link CertificateOptions} for the rest. Immutable. Bad input is an
 * {@link IllegalArgumentException} that says why.
 */
public final class CertificateProfile {
  private final String name;
  private final Usages usages;
  private final Policies policies;
  private final CertificateOptions options;

  CertificateProfile(String name, Usages usages, Policies policies, CertificateOptions options) {
    this.name = name;
    this.usages = usages;
    this.policies = policies;
    this.options = options;
  }

  static CertificateProfile of(CertificateOptions options) {
    return new CertificateProfile(
        options.profile().label(), Usages.of(options.profile()), Policies.NONE, options);
  }

  /**
   * Returns a built-in profile.
   *
   * @param name the label of a {@link Profile}, or {@code server-client} for both ends of TLS
   */
  public static CertificateProfile builtIn(String name) {
    List<CertificateProfile> all = new ArrayList<>();
    for (Profile profile : Profile.values()) {
      all.add(of(CertificateOptions.of(profile)));
    }
    all.add(
        new CertificateProfile(
            "server-client",
            Usages.SERVER_AND_CLIENT,
            Policies.NONE,
            CertificateOptions.of(Profile.SERVER)));
    return all.stream()
        .filter(profile -> folded(profile.name).equals(folded(name)))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is not a built-in profile: use one of %s, or name your own file with --profile-file"
                    .formatted(Name.printable(name), names(all))));
  }

  /** Reads one profile from a file of profiles, all of which must be valid. */
  public static CertificateProfile read(Path file, String name) throws IOException {
    List<CertificateProfile> all = ProfileFile.read(file);
    return all.stream()
        .filter(profile -> profile.name.equalsIgnoreCase(name))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s has no profile '%s': use one of %s, or add it there"
                    .formatted(file, Name.printable(name), names(all))));
  }

  /** Returns the use whose default lifetime and rules for names apply. */
  public Profile kind() {
    return options.profile();
  }

  /**
   * Returns this profile with some choices replaced.
   *
   * @param given for this profile's {@link #kind}. Each value that is not empty replaces the
   *     profile's
   */
  public CertificateProfile with(CertificateOptions given) {
    if (given.profile() != kind()) {
      throw new IllegalArgumentException(
          "profile %s takes options for %s, not for %s: start them from its kind()"
              .formatted(name, kind().label(), given.profile().label()));
    }
    return new CertificateProfile(
        name,
        usages,
        policies,
        new CertificateOptions(
            kind(),
            given.lifetime().or(options::lifetime),
            given.pathLength().isPresent() ? given.pathLength() : options.pathLength(),
            PermittedNames.replacing(options.permittedDomains(), given.permittedDomains()),
            either(given.crlUrls(), options.crlUrls()),
            either(given.ocspUrls(), options.ocspUrls()),
            either(given.issuerUrls(), options.issuerUrls())));
  }

  String name() {
    return name;
  }

  Usages usages() {
    return usages;
  }

  Policies policies() {
    return policies;
  }

  CertificateOptions options() {
    return options;
  }

  /**
   * Returns what a pending file must hold besides the name and the options. That is nothing for a
   * {@link Profile}, so that the pending files of release 0.2.0 are resumed.
   */
  Map<String, String> definition() {
    return name.equals(kind().label())
            && usages.equals(Usages.of(kind()))
            && policies.equals(Policies.NONE)
        ? Map.of()
        : Map.of(
            "the profile's definition", kind().label() + " " + usages.text() + policies.text());
  }

  /** Returns a word without letter case and separators, since each tool has its own spelling. */
  static String folded(String word) {
    return word.toLowerCase(Locale.ROOT).replaceAll("[-_#.,\\s]", "");
  }

  private static List<String> either(List<String> first, List<String> otherwise) {
    return first.isEmpty() ? otherwise : first;
  }

  private static String names(List<CertificateProfile> profiles) {
    return profiles.stream().map(CertificateProfile::name).collect(Collectors.joining(", "));
  }
}
