package io.countersign.deploy.config;

import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.config.NodeConfig.AgentsPart;
import io.countersign.deploy.config.NodeConfig.CardFiles;
import io.countersign.deploy.config.NodeConfig.CoordinatorPart;
import io.countersign.deploy.config.NodeConfig.DevicePart;
import io.countersign.deploy.config.NodeConfig.HeartbeatPart;
import io.countersign.deploy.config.NodeConfig.MessageServerPart;
import io.countersign.deploy.config.NodeConfig.Part;
import io.countersign.deploy.config.internal.BindReader;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.CommonReader;
import io.countersign.deploy.config.internal.DeviceReader;
import io.countersign.deploy.config.internal.GuardReader;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.StateFile;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AgentState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads and validates a {@code node.conf} or {@code client.conf}. The format is HOCON without
 * includes or substitutions, so the file alone determines the settings.
 */
public final class NodeConfigReader {

  static final Duration LEAST_DEADLINE = Duration.ofMillis(100);
  static final Duration MOST_DEADLINE = Duration.ofMinutes(1);

  private NodeConfigReader() {}

  /**
   * Reads a node's configuration.
   *
   * @throws ConfigException listing all problems of the file and of the files that it names
   */
  public static NodeConfig read(Path file) {
    ProblemList problems = new ProblemList();
    String heading = CommonReader.heading(file);
    NodeConfig config =
        CommonReader.parse(file, problems, fields -> read(fields, problems))
            .orElseThrow(() -> ConfigException.of(heading, problems));
    if (config.role() == Role.DEVICE && config.device().isErased()) {
      throw new ConfigException(
          heading, List.of(DeviceReader.erased(config.node())), false, false, config);
    }
    checkFiles(config, problems);
    ConfigException.throwIfAny(heading, problems);
    return config;
  }

  /**
   * Reads a requester's configuration.
   *
   * @throws ConfigException listing all problems of the file and of the files that it names
   */
  public static ClientConfig readClient(Path file) {
    return readRequester(file).config();
  }

  /** A {@code client.conf}, with the state that it pins. */
  record Requester(ClientConfig config, Optional<StateFile> state) {}

  static Requester readRequester(Path file) {
    ProblemList problems = new ProblemList();
    String heading = "Requests cannot be made with " + file;
    Requester requester =
        CommonReader.parse(file, problems, fields -> client(fields, problems))
            .orElseThrow(() -> ConfigException.of(heading, problems));
    ClientConfig read = requester.config();
    problems.trusted("ring record", read.recordFile());
    problems.secret("identity key", read.identity());
    problems.secret("TLS key", read.tls().keystore());
    problems.secret("passphrase of the TLS key", read.tls().passphraseFile());
    ConfigException.throwIfAny(heading, problems);
    return requester;
  }

  private static Requester client(HoconFields fields, ProblemList problems) {
    CommonReader.version(fields, problems);
    String ring = CommonReader.name(fields, "ring", problems);
    String requester = CommonReader.name(fields, "requester", problems);
    HoconFields record = fields.object("record");
    Path recordFile = record.path("file");
    Octets pin = CommonReader.pin(record.text("sha256"), problems);
    Optional<StateFile> state =
        record.has("state")
            ? Optional.of(state(record.object("state"), problems))
            : Optional.empty();
    record.close();
    List<ClientConfig.Coordinator> coordinators =
        fields.oneOrMore("api").stream().map(api -> coordinator(api, problems)).toList();
    Path identity = fields.path("identity");
    KeyFiles.Tls tls = CommonReader.tls(fields);
    fields.close();
    return new Requester(
        new ClientConfig(
            ring, requester, recordFile, pin, coordinators, identity, tls, fields.base()),
        state);
  }

  private static StateFile state(HoconFields fields, ProblemList problems) {
    StateFile state =
        new StateFile(
            fields.path("file"),
            CommonReader.sha256("record.state.sha256", fields.text("sha256"), problems));
    fields.close();
    return state;
  }

  static ClientConfig.Coordinator coordinator(HoconFields api, ProblemList problems) {
    String name = CommonReader.name(api, "coordinator", problems);
    Endpoint endpoint = api.endpoint();
    api.close();
    return new ClientConfig.Coordinator(name, endpoint);
  }

  private static NodeConfig read(HoconFields fields, ProblemList problems) {
    String word = fields.text("role");
    if (word.equals(Role.DEVICE.label())) {
      return NodeConfig.of(DeviceReader.read(fields, problems));
    }
    // An unknown role is reported with the role's own settings.
    Role role =
        Stream.of(Role.values())
            .filter(one -> one.label().equals(word))
            .findFirst()
            .orElse(Role.AGENTS);
    BindReader local = new BindReader(fields, problems);
    CommonConfig common = CommonReader.read(fields, role, local, problems);
    Part part = part(word, fields, local, problems);
    Optional<Endpoint> api =
        part instanceof CoordinatorPart coordinator
            ? Optional.of(local.of("api", coordinator.api()))
            : Optional.empty();
    local.close();
    fields.close();
    return new NodeConfig(common, part, api);
  }

  private static Part part(
      String role, HoconFields fields, BindReader local, ProblemList problems) {
    return switch (role) {
      case "agents" -> {
        Optional<NodeConfig.Console> console =
            fields.has("console")
                ? Optional.of(ConsoleReader.read(fields.object("console"), local, problems))
                : Optional.empty();
        yield agents(fields.objects("cards"), heldKeys(fields, local), console, problems);
      }
      case "coordinator" -> CoordinatorReader.part(fields.object("coordinator"), problems);
      case "message-server" -> {
        HoconFields server = fields.object("message-server");
        Part part = new MessageServerPart(GuardReader.lockOut(server, problems));
        server.close();
        yield part;
      }
      case "heartbeat" -> {
        HoconFields heartbeat = fields.object("heartbeat");
        Part part =
            new HeartbeatPart(
                heartbeat.duration("period", Duration.ofSeconds(1), LEAST_DEADLINE, MOST_DEADLINE),
                kinds(heartbeat.oneOf("kind", "signed", List.of("signed", "sequence", "both"))),
                heartbeat.objects("targets").stream()
                    .map(target -> target(target, problems))
                    .toList(),
                heartbeat.has("software")
                    ? heartbeat.texts("software").stream()
                        .map(hash -> CommonReader.sha256("heartbeat.software", hash, problems))
                        .toList()
                    : List.of());
        heartbeat.close();
        yield part;
      }
      case "satellite" -> SatelliteReader.part(fields.object("satellite"), problems);
      case "service" -> ServiceReader.read(fields.object("service"), local, problems);
      default -> {
        problems.add(
            "role must be device, agents, coordinator, heartbeat, satellite, message-server or"
                + " service, got '"
                + role
                + "'");
        yield new AgentsPart(List.of(), List.of());
      }
    };
  }

  private static List<Beat.Kind> kinds(String word) {
    return switch (word) {
      case "sequence" -> List.of(Beat.Kind.SEQUENCE);
      case "both" -> List.of(Beat.Kind.SIGNED, Beat.Kind.SEQUENCE);
      default -> List.of(Beat.Kind.SIGNED);
    };
  }

  private static NodeConfig.Target target(HoconFields fields, ProblemList problems) {
    NodeConfig.Target target =
        new NodeConfig.Target(CommonReader.name(fields, "device", problems), fields.endpoint());
    fields.close();
    return target;
  }

  private static Optional<NodeConfig.HeldKeys> heldKeys(HoconFields node, BindReader local) {
    if (!node.has("held-keys")) {
      return Optional.empty();
    }
    HoconFields held = node.object("held-keys");
    var part =
        new NodeConfig.HeldKeys(
            local.of("held-keys", held.endpoint("listen")), held.path("folder"));
    held.close();
    return Optional.of(part);
  }

  private static AgentsPart agents(
      List<HoconFields> cards,
      Optional<NodeConfig.HeldKeys> held,
      Optional<NodeConfig.Console> console,
      ProblemList problems) {
    List<CardFiles> hosted = new ArrayList<>();
    List<String> people = new ArrayList<>();
    for (HoconFields fields : cards) {
      String agent = CommonReader.name(fields, "agent", problems);
      String policy = fields.oneOf("policy", "auto", List.of("auto", "refuse", AgentState.ASK));
      if (!policy.equals(AgentState.ASK)) {
        hosted.add(new CardFiles(agent, fields.path("card"), fields.path("pin-file"), policy));
      } else if (fields.has("card") || fields.has("pin-file")) {
        problems.add(
            agent
                + " decides in person (policy = ask): give them their card and PIN, and remove card"
                + " and pin-file here");
        continue;
      } else {
        people.add(agent);
      }
      fields.close();
    }
    return new AgentsPart(hosted, people, held, console);
  }

  private static void checkFiles(NodeConfig config, ProblemList problems) {
    if (config.part() instanceof DevicePart) {
      DeviceReader.checkFiles(config.device(), problems);
      return;
    }
    CommonReader.checkFiles(config.common(), problems);
    if (config.part() instanceof AgentsPart agents) {
      for (CardFiles card : agents.cards()) {
        problems.secret("card of " + card.agent(), card.card());
        problems.secret("PIN of " + card.agent(), card.pinFile());
      }
      agents
          .console()
          .flatMap(NodeConfig.Console::tls)
          .ifPresent(files -> ConsoleReader.checkFiles("console", files, problems));
    } else if (config.part() instanceof NodeConfig.ServicePart service) {
      ServiceReader.checkFiles(service, problems);
    } else if (config.part() instanceof CoordinatorPart coordinator) {
      if (coordinator.database().isPresent()) {
        problems.secret("database password", coordinator.database().get().passwordFile());
      } else if (!willCopyJournal(config, coordinator)
          && problems.writableFolder("journal directory", coordinator.journal())) {
        // A coordinator without its journal would have forgotten what it accepted (I6).
        problems.secret("journal", coordinator.journal().resolve(FileJournalStore.NAME));
      }
    }
  }

  /** Returns true for one of several coordinators that has no journal, and so gets the others'. */
  private static boolean willCopyJournal(NodeConfig config, CoordinatorPart coordinator) {
    try {
      return !Files.exists(coordinator.journal().resolve(FileJournalStore.NAME))
          && VerifiedRecords.load(config.recordFile(), config.recordPin())
                  .inForce(Role.COORDINATOR)
                  .size()
              > 1;
    } catch (IOException | EvidenceException unreadable) {
      return false; // Opening the node's keys reports that.
    }
  }
}
