package io.countersign.deploy.node;

import akka.actor.setup.ActorSystemSetup;
import io.countersign.deploy.config.internal.CommonReader;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.config.internal.DeviceReader;
import io.countersign.deploy.config.internal.KeyReader;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.membership.internal.OwnHost;
import io.countersign.deploy.node.internal.NodeArguments;
import io.countersign.deploy.node.internal.ThisProcess;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of a signing device's process. It can start no other role and no command, so an
 * audit of a device covers only the code that this class refers to.
 */
final class DeviceMain {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceMain.class);

  private DeviceMain() {}

  /**
   * Takes the name of the other nodes' main class, and then {@code node run --conf FILE [--parent
   * PID]}. The name is not used here: every release finds a node's process by those words.
   */
  public static void main(String[] arguments) {
    ThisProcess.prepare();
    ThisProcess.exitOnFailure(failure -> false);
    NodeArguments node =
        NodeArguments.parse(Stream.of(arguments).skip(1).toArray(String[]::new))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "start a device with 'countersign node run --conf FILE', where the file's name"
                        + " is in the locale's encoding"));
    Path conf = Path.of(node.conf());
    int exit = ThisProcess.runNode(conf, node.parent(), () -> run(conf, Clock.systemUTC()));
    ThisProcess.endHttpClients();
    System.exit(exit);
  }

  /** Runs the device until it stops, and returns the code of a {@link NodeExit}. */
  static int run(Path conf, Clock clock) {
    return NodeRun.exitCode(() -> start(conf, clock));
  }

  private static NodeExit start(Path conf, Clock clock) {
    String heading = CommonReader.heading(conf);
    ProblemList problems = new ProblemList();
    DeviceConfig stored =
        DeviceReader.read(conf, problems).orElseThrow(() -> startFailure(heading, problems));
    if (stored.isErased()) {
      LOG.error(
          "{}", ProblemList.message(heading, List.of(DeviceReader.erased(stored.common().node()))));
      DeviceErasure.finish(stored, clock);
      return NodeExit.ERASED;
    }
    DeviceReader.checkFiles(stored, problems);
    if (!problems.isEmpty()) {
      throw startFailure(heading, problems);
    }
    NodeRun.prepare(stored.common(), stored.common().secretFiles());
    try (OwnKeys keys = openKeys(stored, clock)) {
      DeviceConfig device = OwnHost.settle(conf, stored, keys.ring());
      return new NodeRun(device.common(), keys, clock)
          .withActors(
              () -> DevicePart.open(device, keys, clock, UnaryOperator.identity()),
              ActorSystemSetup.empty(),
              CommonFailures::exitOf);
    }
  }

  private static OwnKeys openKeys(DeviceConfig device, Clock clock) {
    ProblemList problems = new ProblemList();
    return KeyReader.ofNode(
            device.common(),
            VerifiedRecords.OWN,
            ring -> KeyReader.checkDevice(device, ring, problems),
            problems,
            clock)
        .orElseThrow(() -> startFailure(KeyReader.HEADING, problems));
  }

  private static NodeStopException startFailure(String heading, ProblemList problems) {
    return new NodeStopException(
        CommonFailures.ofSettings(problems.timeOnly(), problems.permissionsOnly()),
        ProblemList.message(heading, problems.all()),
        null);
  }
}
