package io.countersign.deploy.cli.internal.licensing;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.internal.licence.IssuerJwk;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code countersign release trust}: writes the keys that terminals are to trust. */
@Writes(DefaultOutput.TRUSTED_KEYS)
@Command(
    name = "trust",
    description = {
      "Write the trust file for terminals.",
      "It is a JWK Set with the ring's keys of purpose licence. It decides what a terminal"
          + " installs, so deliver it with the terminal, and never through a mirror.",
      "Example: countersign release trust --product meter -o trust.jwks"
    },
    mixinStandardHelpOptions = true)
final class TrustCommand implements Callable<Integer> {
  @ParentCommand private LicenseCommand parent = new LicenseCommand();
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private LicenceKeyOption key = new LicenceKeyOption();

  @Option(
      names = "--product",
      paramLabel = "NAME",
      description = "Trust the keys only for this product; may be repeated (default: all).")
  private List<String> products = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write it (default: trust.jwks).")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    parent.requireNoArguments();
    OutputFile target =
        OutputFile.of(
                output.isEmpty() ? OutputFile.derived("trust.jwks") : output,
                OutputFile.Existing.forced(force),
                CommandInputs.of(options))
            .apartFromJson(options.json());
    try (Session session = Session.current(options.existing(), Console::say)) {
      Trust trust = key.keys().trust(session, products);
      target.write(Octets.of(trust.encode().getBytes(StandardCharsets.UTF_8)));
      if (options.json()) {
        List<String> ids = trust.issuers().stream().map(one -> IssuerJwk.keyId(one.key())).toList();
        Console.json(Map.of("trust", target.toString(), "keys", ids));
      } else if (!target.isStandardOutput()) {
        Console.print(target.toString());
      }
    }
    return ExitCode.DONE.code();
  }
}
