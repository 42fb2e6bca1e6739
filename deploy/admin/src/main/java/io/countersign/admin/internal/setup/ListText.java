package io.countersign.admin.internal.setup;

import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates a team's first {@code signing.conf}, the list that says which files of a release are
 * signed and how. It has rules for each signature format and repository that the team ships.
 */
final class ListText {
  private static final String ALL = "**/*";

  /**
   * The usual files of the formats that are made for one kind of file. Windows ignores a name's
   * case.
   */
  private static final Map<String, String> PATTERNS =
      Map.of(
          "rpm", "**/*.rpm",
          "authenticode", "**/*.{[eE][xX][eE],[dD][lL][lL],[mM][sS][iI]}",
          "jar", "**/*.{jar,war,ear}",
          "dsse", "**/*.intoto",
          "cosign", "**/*.payload",
          "openpgp-clear", "**/Release");

  private static final String AUTHENTICODE_ADVICE =
      """
        # Name a vendor's programs and DLLs in an 'except' of this rule, or they are signed as yours.
        # Add a timestamp-url, without which signatures expire with the certificate.
      """;

  /** The directory of an apt repository, below the list's {@code from} and {@code to}. */
  static final String APT_DIRECTORY = "apt";

  private static final String DETACHED_ADVICE =
      "  # apt reads no signature beside a package. For a repository, see docs/sign/repositories.md.\n";

  private ListText() {}

  /**
   * Returns the file's text.
   *
   * @param keys the name of the key for each group of formats
   */
  static String of(List<String> formats, Map<FormatGroup, String> keys) {
    List<String> rules = ofFirstRound(formats);
    return """
    # What a release signs: see docs/reference/signing-list.md. Each pattern must match a file.
    from = dist
    sign = [
    %s
    ]
    """
        .formatted(
            rules.stream()
                .map(format -> rule(format, rules, keys))
                .collect(Collectors.joining("\n")));
  }

  /** A dnf repository adds only its packages to the first round. */
  private static List<String> ofFirstRound(List<String> formats) {
    return formats.stream()
        .map(format -> format.equals(SetupBlock.DNF) ? SetupBlock.signedAs(format) : format)
        .distinct()
        .toList();
  }

  /** Returns true if signing changes files, so that their checksums need a second round. */
  static boolean hasSecondRound(List<String> formats) {
    return Stream.of("rpm", "authenticode", "jar").anyMatch(ofFirstRound(formats)::contains);
  }

  /** Returns the text of the second round's list. */
  static String ofIndexes(List<String> formats, Map<FormatGroup, String> keys) {
    String format = keys.containsKey(FormatGroup.OPENPGP) ? "openpgp" : "cms";
    return """
    # The second round of a release, which signs the checksums of all its files: see docs/reference/signing-list.md.
    from = signed
    after = %s
    sign = [
      { files = %s, %s }
    ]
    """
        .formatted(
            ProjectFiles.LIST,
            formats.contains(SetupBlock.DNF)
                ? "[ SHA256SUMS, \"repodata/repomd.xml\" ]"
                : "SHA256SUMS",
            signer(format, keys));
  }

  private static String signer(String format, Map<FormatGroup, String> keys) {
    FormatGroup group = SetupBlock.group(format);
    String key = Objects.requireNonNull(keys.get(group));
    return "as = %s, key = %s".formatted(format, key)
        + (group == FormatGroup.CMS
            ? ", certificate = \"" + ProjectFiles.certificate(key) + "\""
            : "");
  }

  private static String rule(String format, List<String> all, Map<FormatGroup, String> keys) {
    if (format.equals(SetupBlock.APT)) {
      // Old clients read only Release.gpg. No client looks for a package's own signature.
      return """
        # Build the apt repository in dist/%1$s: see docs/sign/repositories.md.
        { files = "%1$s/dists/*/Release", %2$s, result = InRelease }
        { files = "%1$s/dists/*/Release", %3$s, result = Release.gpg }\
      """
          .formatted(APT_DIRECTORY, signer("openpgp-clear", keys), signer("openpgp", keys));
    }
    List<String> settings = new ArrayList<>();
    settings.add("files = \"" + PATTERNS.getOrDefault(format, ALL) + "\"");
    List<String> except = exceptions(format, all);
    if (!except.isEmpty()) {
      settings.add("except = [ \"" + String.join("\", \"", except) + "\" ]");
    }
    settings.add(signer(format, keys));
    if (SetupBlock.group(format) == FormatGroup.DSSE) {
      settings.add("bundle = true");
    } else if (format.equals("openpgp-clear")) {
      settings.add("result = InRelease");
    } else if (format.equals("sshsig") && all.contains("raw")) {
      settings.add("result = \"{name}.ssh.sig\"");
    }
    return advice(format, all) + "  { " + String.join(", ", settings) + " }";
  }

  /** Returns the patterns of the files that a format's rule would match, and other rules cover. */
  private static List<String> exceptions(String format, List<String> all) {
    List<String> patterns = new ArrayList<>();
    boolean takesAll = !PATTERNS.containsKey(format);
    if (takesAll) {
      all.stream().filter(PATTERNS::containsKey).map(PATTERNS::get).forEach(patterns::add);
    }
    if (all.contains(SetupBlock.APT) && (takesAll || format.equals("openpgp-clear"))) {
      patterns.add(APT_DIRECTORY + "/" + ALL);
    }
    return patterns;
  }

  private static String advice(String format, List<String> all) {
    return switch (format) {
      case "authenticode" -> AUTHENTICODE_ADVICE;
      case "openpgp" -> all.contains(SetupBlock.APT) ? "" : DETACHED_ADVICE;
      default -> "";
    };
  }
}
