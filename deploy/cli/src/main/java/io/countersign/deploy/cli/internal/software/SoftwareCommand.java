package io.countersign.deploy.cli.internal.software;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.software.RunningBuilds;
import io.countersign.admin.internal.changes.software.SoftwareApproval;
import io.countersign.admin.internal.changes.software.Tarball;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Software;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ring software}: the builds that the record allows. */
@Command(
    name = "software",
    description = {
      "Approve a build of Countersign for the ring.",
      "Once the record names builds, a device or service that runs another does not arm. The builds"
          + " in use stay allowed until --finish. 'node update' installs the new one.",
      "Example: countersign ring software countersign-0.9.0.tar.gz",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class SoftwareCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "TARBALL",
      description = "The release, a .tar.gz file. It is read, not run.")
  private @Nullable Path tarball;

  @Option(
      names = "--show",
      description =
          "Change nothing. Show the ring's builds and who runs them, or the hashes of TARBALL, which needs no ring.")
  private boolean show;

  @Option(names = "--finish", description = "End the update: allow only the current build.")
  private boolean finish;

  @Option(
      names = "--force",
      description = "With --finish: go on although nodes still run a former build.")
  private boolean force;

  @Option(
      names = "--allow-older",
      description = "Accept a version older than the ring's current one.")
  private boolean allowOlder;

  @Option(
      names = "--keep",
      paramLabel = "HASH",
      description = "Also allow this software hash until --finish. Repeatable.")
  private List<String> keep = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean proposes = tarball != null && !show;
    require(
        finish ? tarball == null && !show : tarball != null || show,
        "name a TARBALL, or give either --finish or --show");
    require(finish || !force, "--force needs --finish");
    require(
        proposes || (keep.isEmpty() && !allowOlder),
        "--keep and --allow-older are for proposing a TARBALL");
    require(
        keep.stream().allMatch(RunningBuilds::isWhole),
        "--keep needs the 64 hex digits that 'countersign node software' prints");
    if (tarball != null && show) {
      Software.Build shown = Tarball.read(tarball);
      return print(shown, describe(shown));
    }
    Software.Build build = tarball == null ? null : SoftwareApproval.readProposal(tarball);
    try (RingUpdater updater = change.open(options)) {
      Software now = updater.ring().software();
      RunningBuilds running =
          RunningBuilds.survey(updater.session(), updater.folder(), coordinator -> true);
      if (build != null) {
        return options.report(SoftwareApproval.propose(updater, build, running, keep, allowOlder));
      }
      if (finish) {
        return options.report(SoftwareApproval.finish(updater, running, force));
      }
      List<String> lines =
          new ArrayList<>(
              now.current()
                  .map(SoftwareCommand::describe)
                  .orElse(List.of("the record names no build")));
      lines.addAll(running.lines(now));
      return print(running.json(now), lines);
    }
  }

  private static List<String> describe(Software.Build build) {
    return List.of(
        "build " + build.hash(),
        "    version: " + build.version(),
        "    SHA-256 of the tarball: " + build.tarball(),
        "    size of the tarball: " + build.size() + " bytes");
  }

  private int print(Object json, List<String> lines) {
    if (options.json()) {
      Console.json(json);
    } else {
      lines.forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }
}
