package io.countersign.deploy.cli.internal.admin;

import io.countersign.deploy.cli.internal.options.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The {@code --wait} option of the {@code admin} commands. */
final class AdminOptions {
  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "5m",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the signature (default: 5m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  Duration timeout() {
    return wait;
  }
}
