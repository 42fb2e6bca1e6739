package io.countersign.deploy.cli.internal.options;

import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Grants;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of every command that asks the ring for a signature. */
public final class RequestOptions {
  private static final String DEFAULT_WAIT = "60s";
  private static final Duration SHORTEST_VALIDITY = Duration.ofMinutes(5);

  @Option(
      names = "--mode",
      paramLabel = "serial|parallel|any",
      defaultValue = "parallel",
      description = "One device after another, or all at once (default: parallel).")
  private String mode = "parallel";

  @Mixin private NoteOption note = new NoteOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = DEFAULT_WAIT,
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the signature (default: 60s; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  private @Nullable Patience patience;

  @Option(
      names = "--valid-for",
      paramLabel = "DURATION",
      converter = DurationConverter.Hours.class,
      description = "Time that approvers have to decide (default: 24h; a bare number is hours).")
  private Duration valid = Duration.ofHours(24);

  @Option(
      names = "--grant",
      paramLabel = "ID",
      arity = "0..1",
      fallbackValue = Grants.ANY,
      parameterConsumer = GrantId.class,
      description =
          "Sign under an approved grant, without asking anyone: this one, or any that is usable.")
  private String grant = "";

  /**
   * Takes the next argument only if it can be an id, so that {@code --grant FILE} leaves the file.
   */
  static final class GrantId implements IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // The stack is picocli's.
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
      boolean isId =
          !arguments.isEmpty() && arguments.peek().matches("[0-9a-fA-F]{4,64}|" + Grants.ANY);
      option.setValue(isId ? arguments.pop() : Grants.ANY);
    }
  }

  /** Takes {@code --wait} without picocli, if it is in whole seconds or minutes. */
  public void take(PlainArguments arguments) {
    String given =
        arguments.value("--wait", text -> text.matches("[0-9]{1,4}[sm]?")).orElse(DEFAULT_WAIT);
    wait = Durations.parse(given, ChronoUnit.SECONDS);
  }

  /** Returns what is left of the wait. */
  public Duration waitTime() {
    return patience().remaining();
  }

  /** Returns the command's one deadline, which its session must be given. */
  public Patience patience() {
    if (patience == null) {
      patience = new Patience(wait, Console::say);
    }
    return patience;
  }

  /**
   * Returns the options for the client.
   *
   * @throws CommandFailure if one is out of range
   */
  public SigningOptions signing() {
    if (!List.of("serial", "parallel", "any").contains(mode)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--mode is serial, parallel or any, got '" + mode + "'");
    }
    if (valid.compareTo(SHORTEST_VALIDITY) < 0
        || valid.toSeconds() > SigningRequest.MAX_VALIDITY_SECONDS) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--valid-for must be 5 minutes to 400 days, got " + Durations.text(valid));
    }
    return new SigningOptions(
        mode, valid, Optional.of(grant).filter(id -> !id.isEmpty()), note.text());
  }
}
