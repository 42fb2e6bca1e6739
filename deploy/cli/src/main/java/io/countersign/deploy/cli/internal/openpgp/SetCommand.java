package io.countersign.deploy.cli.internal.openpgp;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.RpmKeyFile;
import io.countersign.client.internal.openpgp.Sha1Signatures;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key openpgp set}: gives a key its certificate. */
@Command(
    name = "set",
    description = {
      "Give a key its published OpenPGP certificate.",
      "An imported key then signs under that fingerprint, for every requester. 'status' warns before it expires.",
      "Example: countersign key openpgp set release published.asc"
    },
    mixinStandardHelpOptions = true)
final class SetCommand implements Callable<Integer> {
  private static final int MAX_BYTES = 16 * 1024 * 1024;

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(index = "0", paramLabel = "KEY", description = "The ring's key.")
  private String key = "";

  @Parameters(
      index = "1",
      paramLabel = "CERT",
      description = "The public key, as gpg or sq exports it.")
  private Path file = Path.of("");

  @Option(
      names = "--replace",
      description =
          "Drop the certificate that the ring has, instead of merging. It may change the fingerprint.")
  private boolean replace;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    Octets given = Octets.of(TextFile.bytes(file, MAX_BYTES));
    if (given.length() > MAX_BYTES) {
      throw new CommandFailure(
          ExitCode.LOCAL, file + " is larger than 16 MiB: export only this key");
    }
    try (Session session = Session.current(options.existing(), Console::say)) {
      String name = session.signingKey(key).name();
      Octets stored = new KeyCertificates(session.access()).put(name, given, replace);
      OpenPgpCertificate.Key place = KeyCertificates.placeOf(session.access().key(name), stored);
      place
          .lapse(Instant.now())
          .ifPresent(why -> Console.say(SafeText.line("warning: the key " + why)));
      OpenPgpCertificate certificate = OpenPgpCertificate.readAll(stored.toByteArray()).get(0);
      new Sha1Signatures(certificate).warnings().forEach(Console::say);
      RpmKeyFile rpm = new RpmKeyFile(certificate);
      if (rpm.hasRevocation()) {
        Console.say(rpm.advice(name));
      }
      if (options.json()) {
        Console.json(Map.of("exit", 0, "key", name, "fingerprint", place.fingerprint()));
      } else {
        Console.print("key " + name + " signs as OpenPGP key " + place.fingerprint());
      }
    }
    return ExitCode.DONE.code();
  }
}
