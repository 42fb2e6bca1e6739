package io.countersign.deploy.cli.internal.inbox;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Name;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that names the person or role for whom a card acts. */
final class ForOption {
  @Option(
      names = "--for",
      paramLabel = "NAME",
      description =
          "Act for a person who has delegated to you, or for a role that you hold. See docs/approve/delegation.md.")
  private Optional<String> principal = Optional.empty();

  Optional<String> principal() {
    if (principal.filter(name -> !Name.isValid(name)).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--for takes the name of a person or role, got '"
              + Name.printable(principal.get())
              + "'");
    }
    return principal;
  }
}
