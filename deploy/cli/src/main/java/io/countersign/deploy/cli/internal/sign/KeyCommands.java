package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.file.PublicKeyFile;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key}: exports the ring's public keys. */
@Command(
    name = "key",
    description = "Export the ring's public keys.",
    mixinStandardHelpOptions = true)
public final class KeyCommands {
  @Command(
      name = "public",
      description = {
        "Print a public key as PEM.",
        "The key comes from the pinned configuration record."
      },
      mixinStandardHelpOptions = true)
  int publicKey(
      @Mixin RingOptions options,
      @Parameters(paramLabel = "NAME", description = "Name of the key, such as main.") String name,
      @Option(
              names = {"-o", "--output"},
              paramLabel = "FILE",
              defaultValue = OutputFile.STANDARD_OUTPUT,
              description = "Where to write it (default: standard output).")
          String output,
      @Option(
              names = "--force",
              description = "Replace an existing file that has different content.")
          boolean force)
      throws InterruptedException {
    OutputFile target =
        OutputFile.of(output, OutputFile.Existing.forced(force), CommandInputs.of(options));
    try (Session session = Session.open(options.existing())) {
      Ring.KeySet key = session.key(name);
      String pem = PublicKeyFile.pem(key);
      boolean imported = key.record().imported();
      if (!target.isStandardOutput()) {
        target.write(Octets.of(pem.getBytes(StandardCharsets.US_ASCII)));
      }
      if (options.json()) {
        Console.json(Map.of("key", name, "pem", pem, "imported", imported));
      } else {
        if (imported) {
          Console.say(
              "key "
                  + name
                  + " was imported, so it existed whole once: anyone with a copy can sign without"
                  + " the ring");
        }
        Console.print(target.isStandardOutput() ? pem.stripTrailing() : output);
      }
    }
    return ExitCode.DONE.code();
  }
}
