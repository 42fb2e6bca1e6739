package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.member.OidcRequester;
import io.countersign.admin.internal.changes.member.RequesterAddition;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign member add-requester}: lets a new requester submit requests for some keys. */
@Writes({DefaultOutput.WELCOME, DefaultOutput.CONNECTION})
@Command(
    name = "add-requester",
    description = {
      "Add a requester.",
      "Its join request comes from 'countersign node new'. It needs the key swa in order to"
          + " change the ring.",
      "Example: countersign member add-requester ci.join --key main",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class AddRequesterCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private ChangeOptions change = new ChangeOptions();

  @Mixin private HandoverOptions handover = new HandoverOptions();

  @Parameters(
      paramLabel = "FILE",
      description = "The join request, or with --local or --oidc-issuer the name.")
  private String file = "";

  @Option(
      names = "--key",
      split = ",",
      paramLabel = "KEY",
      description =
          "The keys for which it may submit requests. Without any, it can only watch the ring, as 'node update' needs.")
  private List<String> keys = List.of();

  @Option(
      names = "--person",
      paramLabel = "NAME",
      description = "The approver who controls it, and so does not count for its requests.")
  private String person = "";

  @Option(
      names = "--into",
      paramLabel = "DIR",
      description = "With --local: the requester's own home directory, for its --home.")
  private @Nullable Path into;

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description =
          "Let CI jobs ask with this issuer's tokens. Repeat the command to pin its current keys.")
  private String issuer = "";

  @Option(
      names = "--oidc-claim",
      paramLabel = "NAME=VALUE",
      description = "A claim that each token must have; a final * stands for any rest. Repeatable.")
  private List<String> claims = List.of();

  @Option(
      names = "--oidc-keys",
      paramLabel = "FILE",
      description = "The issuer's keys as a JWK Set (default: fetched from the issuer).")
  private Optional<Path> issuerKeys = Optional.empty();

  @Option(
      names = "--oidc-pinned-by-hand",
      negatable = true,
      description =
          "With --oidc-keys, for an issuer that cannot be asked: status, doctor and the coordinator then do not compare its keys.")
  private Optional<Boolean> byHand = Optional.empty();

  @Option(
      names = "--oidc-bind-key",
      negatable = true,
      description =
          "Accept only tokens that name the job's temporary key, so that a stolen one is useless (default for a new requester or issuer)."
              + " Jobs that read their token from a file, as on GitLab or Kubernetes, need --no-oidc-bind-key.")
  private Optional<Boolean> bindKey = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!issuer.isEmpty()
        || !claims.isEmpty()
        || issuerKeys.isPresent()
        || byHand.isPresent()
        || bindKey.isPresent()) {
      if (issuer.isEmpty() || handover.isLocal() || into != null) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "an OIDC requester needs --oidc-issuer, and takes neither --local nor --into");
      }
      try (RingUpdater updater = change.open(options)) {
        return options.report(
            new OidcRequester(file, issuer, issuerKeys, byHand, claims, bindKey, person, keys)
                .apply(updater));
      }
    }
    if (handover.isLocal() == (into == null)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--local and --into DIR go together: each requester has its own home directory");
    }
    Path home = into == null ? options.home() : RingOptions.home(into);
    try (RingUpdater updater = change.open(options)) {
      return options.report(
          new RequesterAddition(file, person, keys, home)
              .apply(updater, options.home(), handover.settings(options)));
    }
  }
}
