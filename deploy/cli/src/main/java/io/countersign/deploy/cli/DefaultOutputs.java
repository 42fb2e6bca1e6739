package io.countersign.deploy.cli;

import static java.util.Map.entry;

import io.countersign.client.internal.link.Delivery;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lists the names of the files that each command writes by default. Under sudo, root delivers these
 * and the outputs that the caller named, and refuses any other file from the service user.
 */
final class DefaultOutputs {
  /**
   * Maps a pattern for a command's last words to a pattern for its file names. WORD stands for any
   * argument.
   */
  private static final Map<String, String> NAMES =
      Map.ofEntries(
          entry("node new|join", "WORD\\.join"),
          entry(
              "(node|device) (add|replace)|(add|replace)-(node|device|requester)|welcome|address",
              ".+\\.(welcome|connection)"),
          entry("connection", ".+\\.connection"),
          entry("invite", "WORD\\.invitation"),
          entry("(account|agent) invite", "WORD\\.enrol"),
          entry("token create", "WORD\\.token"),
          entry("card (new|adopt|enrol)|consent", "WORD\\.card|.+\\.enrol"),
          entry("member add|add-agent|replace-card", ".+\\.pem"),
          entry("backup( seal)?", ".+\\.(backup|(hot-)?standby)"),
          entry("backup release", ".+\\.piece"),
          entry("openpgp adopt", "WORD-adopt\\.sh"),
          entry("restore", "restore\\.request"),
          entry("acme validator", ".+\\.validator"),
          entry("configure", ".+\\.rebuilder"),
          entry("acme init", ".+\\.welcome|root\\.pem"),
          entry("evidence", ".+\\.evidence"),
          entry("ca (crl|revoke)", ".+\\.[ck]rl"),
          entry("ca ocsp", "\\p{XDigit}+\\.der"),
          entry(
              "sign|download|combine",
              ".+\\.(sig|asc|p7s|jws|minisig|(sigstore|dsse)\\.json|tsr|evidence)|.+-signed\\.([jwe]ar|rpm|(?i:exe|dll|sys|msi|efi))"),
          entry("^release|fetch", ".+\\.bundle"),
          entry("publish", Delivery.FILE.pattern()),
          entry("release latest", ".+\\.latest"),
          entry("release trust", "trust\\.jwks"),
          entry("do", "WORD\\.(enc|sig|mac|out)"));

  private DefaultOutputs() {}

  /** Returns the test for the names of a command's files. */
  static Predicate<String> of(String command, List<String> words) {
    List<String> typed =
        words.stream()
            .map(word -> word.replaceFirst("^--[^=]*=", "").replaceFirst(".*/", ""))
            .toList();
    String any = typed.stream().map(Pattern::quote).collect(Collectors.joining("|", "(", ")"));
    Predicate<String> decrypted =
        name ->
            command.endsWith("do") && words.contains("decrypt") && typed.contains(name + ".enc");
    return NAMES.entrySet().stream()
        .filter(row -> command.matches("(.* )?(" + row.getKey() + ")"))
        .map(row -> Pattern.compile(row.getValue().replace("WORD", any)).asMatchPredicate())
        .reduce(decrypted, Predicate::or);
  }
}
