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
 * signed and how. It has one rule for each signature format that the team ships.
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

  private ListText() {}

  /**
   * Returns the file's text.
   *
   * @param keys the name of the key for each group of formats
   */
  static String of(List<String> formats, Map<FormatGroup, String> keys) {
    return """
    # What a release signs: see docs/reference/signing-list.md. Each pattern must match a file.
    from = dist
    sign = [
    %s
    ]
    """
        .formatted(
            formats.stream()
                .map(format -> rule(format, formats, keys))
                .collect(Collectors.joining("\n")));
  }

  /** Returns true if signing changes files, so that their checksums need a second round. */
  static boolean hasSecondRound(List<String> formats) {
    return Stream.of("rpm", "authenticode", "jar").anyMatch(formats::contains);
  }

  /** Returns the text of the second round's list. */
  static String ofIndexes(Map<FormatGroup, String> keys) {
    String format = keys.containsKey(FormatGroup.OPENPGP) ? "openpgp" : "cms";
    return """
    # The second round of a release, which signs the checksums of all its files: see docs/guides/sign-the-indexes.md.
    from = signed
    after = %s
    sign = [
      { files = SHA256SUMS, %s }
    ]
    """
        .formatted(ProjectFiles.LIST, signer(format, keys));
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
    List<String> settings = new ArrayList<>();
    settings.add("files = \"" + PATTERNS.getOrDefault(format, ALL) + "\"");
    String others =
        all.stream()
            .filter(PATTERNS::containsKey)
            .map(other -> "\"" + PATTERNS.get(other) + "\"")
            .collect(Collectors.joining(", "));
    if (!PATTERNS.containsKey(format) && !others.isEmpty()) {
      settings.add("except = [ " + others + " ]");
    }
    settings.add(signer(format, keys));
    if (SetupBlock.group(format) == FormatGroup.DSSE) {
      settings.add("bundle = true");
    } else if (format.equals("openpgp-clear")) {
      settings.add("result = InRelease");
    } else if (format.equals("sshsig") && all.contains("raw")) {
      settings.add("result = \"{name}.ssh.sig\"");
    }
    return (format.equals("authenticode") ? AUTHENTICODE_ADVICE : "")
        + "  { "
        + String.join(", ", settings)
        + " }";
  }
}
