package io.countersign.deploy.cli;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.UnitCalls;
import io.countersign.admin.internal.hosts.site.ServerUnit;
import io.countersign.admin.internal.hosts.site.SiteHome;
import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.admin.internal.hosts.site.Units;
import io.countersign.admin.internal.hosts.site.UnprivilegedRun;
import io.countersign.admin.internal.hosts.site.UnprivilegedRun.Use;
import io.countersign.admin.internal.signing.SignatureTargets;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.terminal.RelayedProcess;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Reruns a command that root typed as the service user, if it concerns the nodes of the Debian
 * package. That happens before any of their files is opened. Root only copies files in and out, and
 * calls systemd.
 */
final class RootLine {
  /** Commands that create the caller's own ring, unless a home is named. */
  private static final Pattern OWN =
      Pattern.compile("(up|demo|lab|ring (create|init|ceremony))( .*)?");

  /** Commands that always need a card. */
  private static final Pattern WITH_CARD =
      Pattern.compile(
          "approve|refuse|inbox|card .*|backup release|request withdraw|ring rehearse|device satellite (on|off)");

  private static final String CONNECTION = "COUNTERSIGN_CONNECTION";
  private static final Set<String> INSTALLING = Set.of("node install", "backup restore");
  private static final Pattern KEPT =
      Pattern.compile(
          "--(home|conf|via|builds|to-file|to-credential|socket|token-env|console-.*|tls-.*|database-ca.*)");
  private static final Pattern WRITTEN =
      Pattern.compile("--(.*out(put)?(-dir)?|card|store-only|into|to|plot|mirror|certificates)");
  private static final Pattern SECRET =
      Pattern.compile("--.*(pin|password|passphrase|secret|token|import).*");

  private final ParseResult parsed;
  private final List<String> words;
  private final String name;

  RootLine(ParseResult whole) {
    ParseResult last = whole;
    while (last.hasSubcommand()) {
      last = last.subcommand();
    }
    parsed = last;
    words = whole.originalArgs();
    name = last.commandSpec().qualifiedName().replaceFirst("^countersign ?", "");
  }

  /** Returns true for root on a machine with the package. */
  static boolean isPossible() {
    return System.getProperty("user.name").equals("root")
        && Files.isDirectory(SystemPlace.PACKAGED.home());
  }

  /** Returns the command's exit code, or empty if it is left to this process. */
  Optional<Integer> run() {
    try {
      Optional<SystemPlace> place = place();
      return place.isEmpty() ? Optional.empty() : Optional.of(runAt(place.get()));
    } catch (IOException
        | InterruptedException
        | AdminException
        | FormatException
        | UncheckedIOException e) {
      return Optional.of(FailureHandler.end(e, words));
    }
  }

  private Optional<String> option(String option) {
    return Optional.ofNullable(parsed.matchedOption(option))
        .flatMap(one -> one.originalStringValues().stream().findFirst());
  }

  private static Optional<String> variable(String variable) {
    return Optional.ofNullable(System.getenv(variable)).filter(value -> !value.isBlank());
  }

  private Optional<SystemPlace> place() throws IOException {
    // 'ring join' and 'ring rebuild' have several parts, and give up root for each.
    if (parsed.isUsageHelpRequested()
        || parsed.isVersionHelpRequested()
        || name.matches("ring (join|rebuild)")
        || (parsed.commandSpec().findOption("--home") == null && option("--conf").isEmpty())) {
      return Optional.empty();
    }
    Optional<String> chosen =
        option("--conf").or(() -> option("--home")).or(() -> variable("COUNTERSIGN_HOME"));
    if (chosen.isPresent()) {
      return SiteHome.containing(Path.of(chosen.get()));
    }
    if (OWN.matcher(name).matches()
        || option("--connection").isPresent()
        || (variables().containsKey(CONNECTION) && variable(CONNECTION).isPresent())) {
      return Optional.empty();
    }
    if (name.matches("ca acme (bind|list|set|deactivate)")
        && ServerUnit.ACME.isInstalled()
        && !Files.isDirectory(RingOptions.home(Path.of("")).resolve("rings"))) {
      return Optional.of(ServerUnit.ACME.place());
    }
    boolean begins =
        INSTALLING.contains(name)
            || name.equals("doctor")
            || (name.equals("node new") && !option("--role").equals(Optional.of("requester")));
    return SiteHome.byDefault(
        RingOptions.home(Path.of("")),
        option("--ring").or(() -> variable("COUNTERSIGN_RING")),
        begins);
  }

  /** Returns the variables whose files the command needs. The service user gets no others. */
  Map<String, Use> variables() {
    Map<String, Use> needed = new HashMap<>();
    if (parsed.hasMatchedOption("--card")
        || parsed.hasMatchedOption("--connection")
        || WITH_CARD.matcher(name).matches()
        || (name.matches("pause|resume")
            && option("--device").or(() -> option("--conf")).isEmpty())) {
      Map.of(
              "--card",
              "COUNTERSIGN_CARD",
              "--pin-file",
              "COUNTERSIGN_PIN_FILE",
              "--connection",
              CONNECTION)
          .forEach((option, variable) -> {
            if (parsed.commandSpec().findOption(option) != null
                && !parsed.hasMatchedOption(option)) {
              needed.put(variable, use(option));
            }
          });
    }
    return needed;
  }

  /** Returns the test for the names of the files that root delivers without being told to. */
  Predicate<String> outputs() {
    return DefaultOutput.of(parsed.commandSpec(), words);
  }

  /** Refuses a command whose files root cannot lend, because its arguments do not name them. */
  void requireLendable() {
    if (name.matches("sign|verify") && parsed.hasMatchedOption("--list")) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "the nodes' user cannot reach a list's files: without sudo, sign as a user who has a requester or as a CI job with --connection FILE, and verify with --ring FILE");
    }
    if (name.equals("key openpgp gpg")) {
      throw new AdminException(
          AdminException.Reason.LOCAL,
          "the nodes' user cannot reach a tool's files: run the tool as a user who has a requester, or use 'sudo countersign sign --as openpgp'");
    }
  }

  private int runAt(SystemPlace place) throws IOException, InterruptedException {
    requireLendable();
    Map<String, Object> before = SiteHome.installed(place.home());
    Set<String> settled = ConcurrentHashMap.newKeySet();
    int exit;
    try (UnprivilegedRun run = new UnprivilegedRun(place, outputs());
        UnitCalls calls =
            new UnitCalls(
                Path.of("/var/tmp"),
                place.user(),
                (verb, node) -> {
                  if (verb == UnitCalls.Verb.STOP
                      && !(INSTALLING.contains(name) && parsed.hasMatchedOption("--replace"))) {
                    throw new AdminException(
                        AdminException.Reason.LOCAL, "only a restore with --replace stops a node");
                  }
                  Units.serve(verb, node, place.home());
                  if (verb != UnitCalls.Verb.STOP && verb != UnitCalls.Verb.RENEW_BACKUPS) {
                    settled.add(node);
                  }
                })) {
      if (Units.areAvailable()) {
        run.export(UnitCalls.VARIABLE, calls.socket().toString());
      }
      for (Map.Entry<String, Use> one : variables().entrySet()) {
        String value = variable(one.getKey()).orElse("");
        if (!value.isEmpty()) {
          run.export(
              one.getKey(), value.startsWith("pkcs11:") ? value : run.lend(value, one.getValue()));
        }
      }
      if (name.equals("pause")) {
        run.export("SUDO_USER", variable("SUDO_USER").orElse("root"));
      }
      if (name.equals("doctor")) {
        run.export(UnitReport.VARIABLE, UnitReport.ofHost(place.home()).text());
      }
      exit = run.run(arguments(run), RelayedProcess::run);
    }
    // Also after a failure, because an interrupted move needs both tokens.
    if ((name.equals("node protect") || parsed.hasMatchedOption("--token-pin-file"))
        && Units.areAvailable()) {
      Units.followTokens(Console::say);
    }
    if (name.equals("node install") && Units.areAvailable()) {
      // The command has set these aside, because they were replaced.
      Set<String> installed = SiteHome.installed(place.home()).keySet();
      for (String node : before.keySet()) {
        if (!installed.contains(node)) {
          Units.disable(node, Console::say);
        }
      }
    }
    List<String> ready = new ArrayList<>();
    SiteHome.installed(place.home())
        .forEach((node, identity) -> {
          if ((INSTALLING.contains(name) && !identity.equals(before.get(node)))
              || (name.equals("node accept-rollback")
                  && node.equals(parsed.matchedPositionalValue(0, "")))) {
            ready.add(node);
          }
        });
    ready.removeAll(settled);
    if (!ready.isEmpty()
        && Units.areAvailable()
        && (exit == 0 || exit == ExitCode.PENDING.code())) {
      Units.start(ready, Console::say);
    }
    return exit;
  }

  private List<String> arguments(UnprivilegedRun run) throws IOException, InterruptedException {
    Map<String, String> lent = new HashMap<>();
    for (ArgSpec argument : parsed.matchedArgs()) {
      boolean isPath =
          List.of(argument.auxiliaryTypes()).contains(Path.class)
              || argument.paramLabel().matches(".*(FILE|DIR|CARD|JOIN).*");
      for (String value : argument.stringValues()) {
        String file =
            argument.paramLabel().contains("=") ? value.substring(value.indexOf('=') + 1) : value;
        // Some values are either a member's name or a file.
        boolean isFile =
            (isPath && !argument.paramLabel().contains("|"))
                || (INSTALLING.contains(name) && argument.isPositional() && !Name.isValid(file))
                || ((isPath || !Name.isValid(file))
                    && !argument.paramLabel().equals("TEXT")
                    && Files.isRegularFile(Path.of(file)));
        if (isFile && !file.matches("-?|(pkcs11|https?):.*") && !lent.containsKey(file)) {
          lent.put(
              file,
              run.lend(
                  file, use(argument instanceof OptionSpec option ? option.longestName() : "")));
        }
      }
    }
    if (name.equals("sign")) {
      String output = option("--output").orElse("");
      if (!output.matches("-?")) {
        String path = run.lend(output, Use.WRITE);
        lent.put(output, output.endsWith("/") && !path.endsWith("/") ? path + "/" : path);
      }
      for (String result : signatures()) {
        run.expect(result);
      }
    }
    return words.stream().map(word -> replaced(word, lent)).toList();
  }

  /** Returns the results that {@code sign} names after its inputs. */
  List<String> signatures() {
    String output = option("--output").orElse("");
    if (!output.isEmpty() && !output.endsWith("/")) {
      return List.of();
    }
    Optional<FileFormat> format =
        option("--as")
            .map(FileFormat::named)
            .map(
                one -> parsed.hasMatchedOption("--binary") ? one.withOption("binary", "true") : one)
            .map(one ->
                parsed.hasMatchedOption("--bundle") ? one.withOption("bundle", "true") : one);
    List<String> files = parsed.matchedPositionalValue(0, List.<String>of());
    return files.stream()
        .filter(file -> Files.isRegularFile(Path.of(file)))
        .map(file -> output.isEmpty() ? file : output + Path.of(file).getFileName())
        .map(SignatureTargets.naming(format, !output.isEmpty()))
        .map(OutputFile::derived)
        .toList();
  }

  private static String replaced(String word, Map<String, String> lent) {
    if (lent.containsKey(word)) {
      return lent.get(word);
    }
    int value = word.indexOf('=') + 1;
    return value > 0
        ? word.substring(0, value) + replaced(word.substring(value), lent)
        : Stream.of(word.split(",", -1))
            .map(one -> lent.getOrDefault(one, one))
            .collect(Collectors.joining(","));
  }

  private Use use(String option) {
    if (KEPT.matcher(option).matches()
        || name.startsWith("serve ")
        || (option.equals("--output") && parsed.hasMatchedOption("--follow"))
        || name.endsWith(" move-passphrase")
        || (option.isEmpty() && parsed.hasMatchedOption("--when-down"))) {
      return Use.KEEP;
    }
    if (WRITTEN.matcher(option).matches() || (option.isEmpty() && name.startsWith("card "))) {
      return Use.WRITE;
    }
    return SECRET.matcher(option).matches() ? Use.SECRET : Use.READ;
  }
}
