package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.KeyDealing;
import io.countersign.admin.internal.changes.NewKey;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.key.KeyAddition;
import io.countersign.admin.internal.changes.key.KeyChoices;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.ceremony.FurtherKeys;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.ceremony.PlanOutput;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.ListenOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.UnlockOption;
import io.countersign.deploy.cli.internal.policy.FileLimitOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key add}: adds keys to a running ring. */
@Command(
    name = "add",
    description = {
      "Add keys to a running ring, or replace its admin key.",
      "The devices receive their shares in a ceremony while they run. The admin key (swa)"
          + " then signs a configuration record that lists the new keys. See"
          + " docs/administer/keys.md.",
      "Where people approve, a key needs --as or --purpose; '--as any' lets it sign any bytes. They must compare each file, and their cards lock its shares, unless you give --unattended.",
      "For devices on other machines, it prints the command that each host runs, and waits for them.",
      "Example: countersign key add release --type ed25519 --as openpgp",
      "Example: countersign key add keys.conf --as cms",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class AddKeyCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Parameters(
      paramLabel = "FILE",
      description =
          "A description of the keys, or the transcript of a finished ceremony. The key's name with --as, --purpose, --type or --import, or on a machine without nodes.")
  private Path file = Path.of("");

  @Option(
      names = "--purpose",
      paramLabel = "PURPOSES",
      description =
          "Add one key with these purposes, such as ssh,crl, unwrap or licence (default: document). It gets the admin key's devices, threshold and RSA size (else 3072 bits).")
  private Optional<String> purpose = Optional.empty();

  @Option(
      names = "--type",
      paramLabel = "rsa|ed25519",
      description =
          "Add one key of this type, in the same way (default: rsa). A new Ed25519 key has no dealer.")
  private Optional<String> type = Optional.empty();

  @Option(
      names = "--output",
      paramLabel = "PLAN",
      description =
          "Write the plan for a ceremony between machines, and print the steps for its"
              + " participants.")
  private Optional<Path> output = Optional.empty();

  @Option(
      names = "--import",
      paramLabel = "FILE",
      description =
          "Add one key in the same way, from an RSA or Ed25519 private key such as 'gpg --export-secret-keys' or minisign writes. FILE#FINGERPRINT chooses among several. Anyone with a copy can sign without the ring.")
  private Optional<Path> imported = Optional.empty();

  @Option(
      names = "--import-passphrase-file",
      paramLabel = "FILE",
      description = "File whose first line is the imported key's passphrase.")
  private Optional<Path> passphrase = Optional.empty();

  @Option(
      names = "--permit",
      paramLabel = "RULE",
      description = "A rule as for 'key limits', such as namespace:git. Repeat it for several.")
  private List<String> permit = new ArrayList<>();

  @Option(
      names = "--unattended",
      description =
          "Make a key for grants, machines, JCA, PKCS#11 or ACME: it gets --unlock file and --compare digests. --compare optional implies it.")
  private boolean unattended;

  @Mixin private FileLimitOptions files = new FileLimitOptions();
  @Mixin private UnlockOption unlock = new UnlockOption();
  @Mixin private ListenOption listen = new ListenOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (passphrase.isPresent() && imported.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--import-passphrase-file is for --import, name both");
    }
    if (purpose.isPresent()
        || type.isPresent()
        || imported.isPresent()
        || (choices().hasUseOptions()
            && !Files.isRegularFile(file)
            && Name.isValid(file.toString()))) {
      return options.report(addOne());
    }
    if (Files.notExists(file) && Name.isValid(file.toString())) {
      // A local ring may approve by itself, and would turn a mistyped file name into a key.
      if (output.isEmpty() && admin.folder(options).nodeNames().isEmpty()) {
        return options.report(addOne());
      }
      throw new CommandFailure(
          ExitCode.LOCAL,
          "%s does not exist: name a file that describes keys, or add a key of that name with 'countersign key add %s' and --as, --purpose or --type"
              .formatted(file, file));
    }
    Clock clock = Clock.systemUTC();
    try (RingUpdater updater = admin.open(options)) {
      Session session = updater.session();
      FurtherKeys further = new FurtherKeys(options.home(), session.ring(), Console::say, clock);
      if (output.isPresent()) {
        if (choices().hasUseOptions()) {
          throw new CommandFailure(
              ExitCode.LOCAL,
              "a plan holds no settings: give --as, --compare, --permit and --unattended with the transcript");
        }
        Plan plan = KeyDealing.checked(further.plan(file), updater);
        PlanOutput.write(plan, output.get(), file, RingSites.names(session.ring()));
        unlock
            .mode()
            .ifPresent(mode ->
                Console.say(
                    "the plan has no unlock mode: give --unlock "
                        + mode
                        + " again with the transcript"));
        return ExitCode.DONE.code();
      }
      if (PlanFile.isOfOneCeremony(file)) {
        return options.report(
            new KeyAddition(choices()).add(KeyDealing.ofTranscript(file, updater), updater));
      }
      return options.report(
          new KeyAddition(choices())
              .add(
                  KeyDealing.of(updater, options.home(), file, listen.address(), Console::say),
                  updater,
                  this::dealt));
    }
  }

  private ChangeResult addOne() throws IOException, InterruptedException {
    Purposes purposes = Purposes.of(List.of(purpose.orElse(Purposes.DOCUMENT)));
    KeyType wanted = KeyType.parse(type.orElse("rsa"));
    if (purposes.contains(Purposes.ADMIN) || output.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--type and --purpose make no admin key, and take no --output: describe such keys in a file, see"
              + " docs/administer/keys.md");
    }
    try (RingUpdater updater = admin.open(options)) {
      NewKey key = new NewKey(file.toString(), wanted, purposes, List.of());
      KeyDealing dealing =
          imported.isPresent()
              ? KeyDealing.ofImport(
                  updater,
                  options.home(),
                  key,
                  type.isPresent(),
                  imported.get(),
                  passphrase,
                  listen.address())
              : KeyDealing.of(updater, options.home(), List.of(key), listen.address());
      return new KeyAddition(choices()).add(dealing, updater, this::dealt);
    }
  }

  private KeyChoices choices() {
    return new KeyChoices(unlock.mode(), permit, files.typed(), unattended);
  }

  private void dealt(Path transcript) {
    List<String> words =
        new ArrayList<>(List.of("countersign", "key", "add", transcript.toString()));
    words.addAll(choices().options());
    Console.say(
        "the devices have their shares. If this command stops before the keys are added, resume"
            + " with "
            + Shell.line(words.toArray(String[]::new)));
  }
}
