package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.setup.PublishedKey;
import io.countersign.admin.internal.setup.ceremony.LaptopRingFile;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.SetupOptions;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code ring init} for a ring at sites: its keys, custodians and repository. */
final class TeamOptions {
  @Mixin private SetupOptions releases = new SetupOptions();

  @Option(
      names = "--custodians",
      split = ",",
      paramLabel = "NAME|FILE",
      description =
          "People, or others' enrolment files, any two of whom open a backup (default: the people, without the first if three remain).")
  private List<String> custodians = new ArrayList<>();

  @Option(
      names = "--import-key",
      paramLabel = "FILE",
      description =
          "The absolute path, on the first site's host, of an existing private key for the first format. With --holders: the primary key's file on this laptop.")
  private Optional<String> key = Optional.empty();

  @Option(
      names = "--import-passphrase-file",
      paramLabel = "FILE",
      description = "The absolute path of its passphrase on that host.")
  private Optional<String> passphrase = Optional.empty();

  @Option(
      names = "--published",
      paramLabel = "FILE",
      description =
          "Its OpenPGP key, certificate or public key as your users have it, on this machine.")
  private Optional<Path> published = Optional.empty();

  ReleaseKeys keys(String main, Optional<KeyType> type, int bits)
      throws IOException, InterruptedException {
    ReleaseKeys keys = releases.keys(main, type, bits);
    if (key.isEmpty() && passphrase.isEmpty() && published.isEmpty()) {
      return keys;
    }
    if (key.isEmpty()
        || published.isEmpty()
        || !key.get().startsWith("/")
        || !passphrase.orElse("/").startsWith("/")) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "to bring a key, give --import-key with its absolute path on the first site's host, and --published with its public file here");
    }
    PublishedKey known = PublishedKey.read(published.get());
    PlanKey.Existing secret = new PlanKey.Existing(key.get(), passphrase.orElse(""));
    ReleaseKeys importing =
        keys.importing(
            new ReleaseKeys.Imported(known.bits(key.get(), keys.groups().get(0)), secret));
    if (ExistingKey.isHere(secret)) {
      known.requireSecret(secret);
    }
    return importing;
  }

  /** Returns the existing primary key that a ring of laptops is to take over, if one is named. */
  Optional<LaptopRingFile.Key> importedPrimary() throws IOException, InterruptedException {
    if (key.isEmpty() && passphrase.isEmpty() && published.isEmpty()) {
      return Optional.empty();
    }
    if (key.isEmpty() || published.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "to bring a key, give --import-key with its secret file, and --published with what 'gpg --export' writes");
    }
    PublishedKey known = PublishedKey.read(published.get());
    PlanKey.Existing secret =
        new PlanKey.Existing(
            known.primaryIn(absolute(key.get())), passphrase.map(TeamOptions::absolute).orElse(""));
    int bits = known.bits(secret.file(), FormatGroup.OPENPGP);
    known.requireSecret(secret);
    return Optional.of(new LaptopRingFile.Key(bits, secret, published.map(Path::toAbsolutePath)));
  }

  private static String absolute(String file) {
    return Path.of(file).toAbsolutePath().toString();
  }

  /** Returns the ring file's block {@code setup}, and asks for what the options leave open. */
  SetupBlock setup(String ring, List<Path> people, SetupOptions.Questions questions)
      throws IOException, InterruptedException {
    List<String> names = people.stream().map(file -> EnrolmentFile.read(file).name()).toList();
    String byDefault = String.join(",", names.size() > 3 ? names.subList(1, names.size()) : names);
    String typed =
        custodians.isEmpty()
            ? questions
                .ask("Custodians, any two of whom open a backup (or Enter for " + byDefault + "): ")
                .orElse(byDefault)
            : String.join(",", custodians);
    List<String> chosen =
        Pattern.compile(",")
            .splitAsStream(typed)
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .map(custodian ->
                Name.isValid(custodian)
                    ? custodian
                    : Path.of(custodian).toAbsolutePath().toString())
            .toList();
    return releases.setup(ring, chosen, published.map(Path::toAbsolutePath), questions);
  }
}
