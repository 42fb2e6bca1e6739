package io.countersign.deploy.cli.internal.options;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that accepts plain secrets where a token would otherwise be demanded. */
public final class WithoutTokenOption {
  /** The name is the value of {@code --without}. */
  enum Part {
    token
  }

  @Option(
      names = "--without",
      paramLabel = "token",
      description = "Accept secrets in plain files, although the node or the ring had a token.")
  private Optional<Part> without = Optional.empty();

  public boolean isGiven() {
    return without.isPresent();
  }

  /** Like {@link #isGiven}, for a command that also takes a token. */
  public boolean isGivenInPlaceOf(TokenOptions token) {
    if (isGiven() && token.isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--without contradicts --token: leave out one of them");
    }
    return isGiven();
  }
}
