package io.countersign.admin.internal.setup;

import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Generates a team's first {@code signing.conf}, the list that says which files of a release are
 * signed and how. It has one rule for each signature format that the team ships.
 */
final class ListText {
  private static final String ALL = "**/*";

  /**
   * The usual files of the formats that are made for one kind of file. Windows ignores a name's
   * case. DLLs are left to the team, because some are a vendor's and have its signature.
   */
  private static final Map<String, String> PATTERNS =
      Map.of(
          "rpm", "**/*.rpm",
          "authenticode", "**/*.[eE][xX][eE]",
          "jar", "**/*.jar",
          "dsse", "**/*.intoto",
          "cosign", "**/*.payload",
          "openpgp-clear", "**/Release");

  private static final String AUTHENTICODE_ADVICE =
      """
        # Add your own DLLs and installers, such as "**/*.dll" and "**/*.msi", to this rule's 'files' and to each 'except'.
        # Also add a timestamp-url, without which signatures expire with the certificate.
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
    one-evidence-file = true
    sign = [
    %s
    ]
    """
        .formatted(
            formats.stream()
                .map(format -> rule(format, formats, keys))
                .collect(Collectors.joining("\n")));
  }

  private static String rule(String format, List<String> all, Map<FormatGroup, String> keys) {
    FormatGroup group = SetupBlock.group(format);
    String key = Objects.requireNonNull(keys.get(group));
    List<String> settings = new ArrayList<>();
    String files = "\"" + PATTERNS.getOrDefault(format, ALL) + "\"";
    settings.add("files = " + (format.equals("authenticode") ? "[ " + files + " ]" : files));
    String others =
        all.stream()
            .filter(PATTERNS::containsKey)
            .map(other -> "\"" + PATTERNS.get(other) + "\"")
            .collect(Collectors.joining(", "));
    if (!PATTERNS.containsKey(format) && !others.isEmpty()) {
      settings.add("except = [ " + others + " ]");
    }
    settings.add("as = " + format);
    settings.add("key = " + key);
    if (group == FormatGroup.CMS) {
      settings.add("certificate = \"" + ProjectFiles.certificate(key) + "\"");
    }
    if (group == FormatGroup.DSSE) {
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
