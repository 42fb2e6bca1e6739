package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.site.HostRebuild;
import io.countersign.admin.internal.hosts.site.Units;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.options.WithoutTokenOption;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code countersign ring rebuild}: new nodes in the places of those that a host has lost. */
@Command(
    name = "rebuild",
    description = {
      "Bring back this host's lost nodes, without a backup.",
      "Run it twice. With --lost, it makes new keys for the same addresses, writes NAME.rebuild for 'countersign node replace',"
          + " and prints the next steps. After the approval, it installs and starts the nodes. See docs/operate/recovery.md.",
      "Example: sudo countersign ring rebuild team.welcome --lost fra --fingerprint HEX",
      "Example: sudo countersign ring rebuild team.welcome",
      "Exit codes: 0 done; 1 usage or local error; 3 no such node; 4 not approved yet; 6 the file is damaged or of another ring."
    },
    mixinStandardHelpOptions = true)
public final class RebuildCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @Spec
  private CommandSpec spec;

  @Mixin private HomeOptions options = new HomeOptions();
  @Mixin private NodeOptions settings = new NodeOptions();

  @Mixin private TokenOptions token = new TokenOptions();
  @Mixin private WithoutTokenOption plain = new WithoutTokenOption();

  @Parameters(paramLabel = "FILE", description = "The file from 'countersign node welcome'.")
  private Path file = Path.of("");

  @Option(
      names = "--lost",
      paramLabel = "NAME",
      description =
          "A lost node. The host's other nodes that have no directory are rebuilt with it.")
  private String lost = "";

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description =
          "The ring's fingerprint, from a source that you trust. Needed on an empty host.")
  private String fingerprint = "";

  @Option(names = "--non-interactive", description = "Never prompt. This command never does.")
  @SuppressWarnings("unused")
  private boolean nonInteractive;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (lost.isEmpty() && token.isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--token goes with --lost, which makes the keys: leave it out here");
    }
    Path home = ServiceUser.home(options);
    if (!lost.isEmpty() && !ServiceUser.worksForRoot()) {
      output().requireReplaceable(RebuildRequest::begins);
    }
    if (ServiceUser.isNeededFor(home)) {
      return asRoot(home);
    }
    HostRebuild host =
        new HostRebuild(
            home, new Installation(file, fingerprint, Map.of(), settings.settings()), Console::say);
    Optional<HostRebuild.Result> result =
        lost.isEmpty()
            ? host.finish()
            : Optional.of(host.begin(lost, token.first(), plain.isGivenInPlaceOf(token)));
    if (result.isEmpty()) {
      throw new CommandFailure(
          ExitCode.PENDING,
          "no record here lists the new keys yet: once 'countersign node replace' is approved, repeat this command with a new file from 'countersign node welcome'");
    }
    if (ServiceUser.worksForRoot()) {
      Console.print(new String(Json.write(result.get()), StandardCharsets.UTF_8));
    } else {
      complete(home, result.get());
    }
    return ExitCode.DONE.code();
  }

  private int asRoot(Path home) throws IOException, InterruptedException {
    StringBuilder text = new StringBuilder();
    int exit =
        new ServiceUser(spec, List.of("ring", "rebuild"))
            .repeat(Map.of(), InputStream.nullInputStream(), text::append);
    if (exit == ExitCode.DONE.code()) {
      HostRebuild.Result result =
          Json.read(
              "join", text.toString().getBytes(StandardCharsets.UTF_8), HostRebuild.Result.class);
      Units.retire(result.replaced(), Console::say);
      complete(home, result);
    } else if (!text.isEmpty()) {
      Console.print(text.toString());
    }
    return exit;
  }

  private OutputFile output() throws IOException {
    return OutputFile.of(
        ServiceUser.output(OutputFile.derived(lost + ".rebuild")),
        OutputFile.Existing.KEEP,
        List.of(file));
  }

  private void complete(Path home, HostRebuild.Result result)
      throws IOException, InterruptedException {
    ServiceUser.start(home, result.ring(), result.start());
    if (!lost.isEmpty()) {
      output()
          .write(
              Octets.of(result.request().getBytes(StandardCharsets.UTF_8)), RebuildRequest::begins);
      if (!options.json()) {
        Console.print(result.words());
      }
      Console.say(
          "Send the public file %s to those who take the next steps, and read these words to them:"
              .formatted(output()));
      result.next().forEach(step -> Console.say("  " + step));
    }
    if (options.json()) {
      Console.json(result);
    }
  }
}
