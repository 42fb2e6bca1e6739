package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.host.ConfigFile;
import io.countersign.admin.internal.host.MachineCards;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node configure}: changes an installed node's own settings. */
@Command(
    name = "configure",
    description = {
      "Change a node's cards, services, database or operators.",
      "It changes node.conf. A local ring's supervisor then restarts the node; restart any other"
          + " node yourself.",
      "Example: countersign node configure agents-2 --card bot.card --pin-file bot.pin",
      "Exit codes: 0 done; 1 usage or local error."
    },
    mixinStandardHelpOptions = true)
public final class ConfigureCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private NodeSettings settings = new NodeSettings();

  @Parameters(paramLabel = "NAME", description = "A node on this machine.")
  private String name = "";

  @Option(
      names = "--card",
      paramLabel = "FILE",
      description =
          "For an agents' node: the card file of a machine that the ring registers at this node. It"
              + " is copied into the node's directory.")
  private @Nullable Path card;

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      description = "File whose first line is the card's PIN.")
  private @Nullable Path pin;

  @Override
  public Integer call() throws IOException {
    Installer.requireOwn(options.home());
    RingFolder.NodeFolder node = options.node(name);
    NodeConfig config = NodeConfigReader.read(node.config());
    Ring ring = ringOf(config);
    settings.check(ring);
    ConfigFile file = new ConfigFile(node.config());
    if (config.role() == Role.AGENTS && card != null && pin != null) {
      host(ring, file, card, pin);
      settings.applyTo(file, Role.AGENTS);
    } else if (settings.isFor(config.role()) && card == null) {
      settings.applyTo(file, config.role());
    } else {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "%s has the role %s: give --card and --pin-file, --held-keys or --console for agents, --database-url for coordinator, --target for heartbeat, or --operators for satellite"
              .formatted(name, config.role().label()));
    }
    file.save();
    boolean supervised = isSupervised(options, name);
    if (supervised) {
      restart(node);
    }
    String result = supervised ? "is configured, and restarts" : "is configured: restart it";
    if (options.json()) {
      Console.json(Map.of("node", name, "result", result));
    } else {
      Console.say(name + ": " + result);
    }
    return ExitCode.DONE.code();
  }

  /** Reads the records that a node has. */
  public static Ring ringOf(NodeConfig config) throws IOException {
    Ring ring = Ring.pinned(TextFile.line(config.recordFile(), Jws.MAX_CHARS), config.recordPin());
    RecordFolder.beside(config.recordFile()).obey(ring);
    return ring;
  }

  /** Returns true if a local ring's supervisor keeps the node running. */
  static boolean isSupervised(RingOptions options, String node) throws IOException {
    return new LocalRing(options.folder()).supervisor().isPresent()
        && !new NodeProcess(options.node(node)).held();
  }

  static void restart(RingFolder.NodeFolder node) throws IOException {
    NodeProcess process = new NodeProcess(node);
    process.alive().ifPresent(ProcessHandle::destroy);
    process.release();
  }

  /** Adds a card, or replaces the one of the same machine. */
  private void host(Ring ring, ConfigFile file, Path cardFile, Path pinFile) throws IOException {
    String serial = serial(cardFile, pinFile);
    String agent =
        ring.agentsAt(name).stream()
            .filter(one -> one.serial().equals(serial))
            .map(Ring.Agent::name)
            .findFirst()
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.LOCAL,
                        "record %s registers no machine with this card at %s: run 'countersign admin add-agent FILE.enrol --node %s' first, and let this node get that record"
                            .formatted(ring.sequence(), name, name)));
    String stem = "keys/" + agent + "-" + serial.substring(0, 8);
    PrivateFiles.folder(file.folder().resolve("keys"));
    NodeSettings.copySecret(cardFile, file.folder().resolve(stem + ".card"));
    NodeSettings.copySecret(pinFile, file.folder().resolve(stem + ".pin"));
    Map<String, String> cards = file.objects("cards", "agent");
    cards.put(agent, MachineCards.entry(agent, stem));
    file.set("cards", List.copyOf(cards.values()));
  }

  private static String serial(Path cardFile, Path pinFile) {
    char[] secret = PinFile.read(pinFile);
    try (ApproverCard opened = CardLocation.of(cardFile).open("", secret)) {
      return opened.serial();
    } finally {
      Arrays.fill(secret, '\0');
    }
  }
}
