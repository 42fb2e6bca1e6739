package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node install}: applies a welcome file on a party's machine. */
@Command(
    name = "install",
    description = {
      "Install or update members from a welcome file.",
      "It completes the directory of each member from 'node new' that the ring now lists. Members"
          + " that are already here get the records that they lack, and requesters the"
          + " coordinators' addresses.",
      "Example: countersign node install beat-4.welcome --fingerprint HEX",
      "Exit codes: 0 done; 1 usage or local error; 6 the file is damaged or of another ring."
    },
    mixinStandardHelpOptions = true)
public final class InstallCommand implements Callable<Integer> {
  @Mixin private HomeOptions options = new HomeOptions();

  @Mixin private NodeOptions settings = new NodeOptions();

  @Parameters(paramLabel = "FILE", description = "The welcome file.")
  private Path file = Path.of("");

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description =
          "The ring's fingerprint, from a source that you trust. Needed unless the ring is already"
              + " on this machine.")
  private String fingerprint = "";

  @Option(
      names = "--api",
      paramLabel = "COORDINATOR=HOST:PORT",
      description = "Where the requesters here reach a coordinator. May be repeated.")
  private Map<String, String> apis = new LinkedHashMap<>();

  @Option(
      names = "--interim-coordinator",
      paramLabel = "JOIN",
      description =
          "When every coordinator is lost: accept the one of this join request until a record lists it.")
  private Optional<Path> interim = Optional.empty();

  @Option(
      names = "--undo-interim",
      description = "Go back from an interim coordinator to those of the record.")
  private boolean undoInterim;

  @Option(
      names = "--words",
      paramLabel = "WORDS",
      description = "The words of that join request, from its maker.")
  private String words = "";

  @Option(names = "--non-interactive", description = "Never prompt. This command never does.")
  @SuppressWarnings("unused")
  private boolean nonInteractive;

  @Override
  public Integer call() throws IOException {
    Installation installation = new Installation(file, fingerprint, apis, settings.settings());
    if (undoInterim && interim.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either --interim-coordinator or --undo-interim");
    }
    Installation.Result result;
    if (undoInterim) {
      result = installation.undoInterim(options.home(), Console::say);
    } else if (interim.isPresent()) {
      result = installation.applyWithInterim(interim.get(), words, options.home(), Console::say);
    } else {
      result = installation.applyTo(options.home(), Console::say);
    }
    if (!undoInterim || options.json() || !result.updated().isEmpty()) {
      report(result, List.of(), options.json());
    }
    return ExitCode.DONE.code();
  }

  /**
   * @param started the nodes of which the caller says how they start
   */
  static void report(Installation.Result result, List<String> started, boolean json) {
    Ring ring = result.ring();
    Map<String, String> installed = result.installed();
    List<String> updated = result.updated();
    Map<String, String> waiting = new LinkedHashMap<>(installed);
    waiting.keySet().removeIf(node -> started.contains(node) || !isStartedByHand(ring, node));
    waiting.forEach((name, place) ->
        Console.say(
            ring.party(name).orElseThrow().role() == Role.REQUESTER
                ? "try it: countersign status --ring " + ring.name()
                : "start it: systemctl enable --now countersign@%s, or countersign node run --conf %s/node.conf"
                    .formatted(name, place)));
    if (!updated.isEmpty() && ring.interimCoordinator().isPresent()) {
      Console.say(
          "these accept the interim coordinator: %s. Nodes that need a restart exit with 75 for it"
              .formatted(String.join(", ", updated)));
    } else if (!updated.isEmpty()) {
      Console.say(
          "updated to record %s: %s. Restart the nodes among them, except heartbeat sources and satellites"
              .formatted(ring.sequence(), String.join(", ", updated)));
    } else if (installed.isEmpty()) {
      Console.say("nothing was changed: the members here already have record " + ring.sequence());
    }
    if (json) {
      Console.json(
          Map.of(
              "ring",
              ring.name(),
              "record",
              ring.sequence(),
              "installed",
              installed,
              "updated",
              updated));
    }
  }

  /** Returns false for an unused node, and for a laptop's parties, which a meeting starts. */
  static boolean isStartedByHand(Ring ring, String party) {
    return !RingSites.isUnused(ring, party)
        && Laptop.in(ring).stream().noneMatch(laptop -> laptop.parties().contains(party));
  }
}
