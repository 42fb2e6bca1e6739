package io.countersign.deploy.cli.internal.node;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.hosts.update.RestartCheck;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.member.ConfigureCommand;
import io.countersign.deploy.cli.internal.member.InstallCommand;
import io.countersign.deploy.cli.internal.member.NewNodeCommand;
import io.countersign.deploy.cli.internal.member.ProtectCommand;
import io.countersign.deploy.cli.internal.member.RegroupCommand;
import io.countersign.deploy.cli.internal.notify.NotifyCommand;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.update.UpdateCommand;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RenewedTls;
import io.countersign.deploy.local.internal.NodeRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign node}: operator commands for a single node. */
@Command(
    name = "node",
    description = "Add, run, stop and repair a single node.",
    subcommands = {
      NewNodeCommand.class,
      InstallCommand.class,
      ConfigureCommand.class,
      RegroupCommand.class,
      ProtectCommand.class,
      UpdateCommand.class,
      AcceptRollbackCommand.class,
      NotifyCommand.class
    },
    mixinStandardHelpOptions = true)
public final class NodeCommands {
  @Command(
      name = "run",
      description = {
        "Run one node in the foreground.",
        "Exit codes: 0 stopped; 64 bad configuration; 65 damaged share, card or log, or a"
            + " rolled-back directory; 69 address in use; 70 internal error; 74 log not writable;"
            + " 75 left the cluster (restart it); 76 coordinator lost leadership (restart it); 77"
            + " file permissions; 78 erased; 79 revoked."
      },
      mixinStandardHelpOptions = true)
  int run(
      @Option(
              names = "--conf",
              required = true,
              paramLabel = "FILE",
              description = "The node's configuration.")
          Path conf,
      @Option(
              names = "--parent",
              paramLabel = "PID",
              defaultValue = "0",
              description = "Exit when the process with this id ends, for any reason.")
          long parent) {
    return NodeRunner.run(conf, parent);
  }

  @Command(
      name = "kill",
      description = {
        "Kill a node of the local ring and keep it down.",
        "The node gets SIGKILL, which simulates a crash. 'countersign node start' brings it"
            + " back. After 'up --one-process', the node is stopped inside that process instead."
      },
      mixinStandardHelpOptions = true)
  int kill(
      @Mixin RingOptions options,
      @Parameters(paramLabel = "NAME", description = "Name of the node.") String name)
      throws IOException {
    NodeProcess node = new NodeProcess(options.node(name));
    node.hold();
    boolean killed = node.kill();
    say(options, name, killed ? "killed and held down" : "was not running; is held down");
    return ExitCode.DONE.code();
  }

  @Command(
      name = "start",
      description = {
        "Start a node that was killed or that kept failing.",
        "The local ring's supervisor starts the node."
      },
      mixinStandardHelpOptions = true)
  int start(
      @Mixin RingOptions options,
      @Parameters(paramLabel = "NAME", description = "Name of the node.") String name)
      throws IOException {
    NodeProcess node = new NodeProcess(options.node(name));
    node.release();
    say(options, name, "will be started by the supervisor");
    return ExitCode.DONE.code();
  }

  @Command(
      name = "software",
      description = {
        "Print the SHA-256 hash of this installation.",
        "Devices and heartbeat sources compare this hash. Before you upgrade devices, have"
            + " the new build approved with 'countersign ring software'."
      },
      mixinStandardHelpOptions = true)
  int software(
      @Option(
              names = "--conf",
              paramLabel = "FILE",
              description =
                  "Exit with 5 if this node would not start on this build, the ring has not approved the build, or too few devices listen to restart the node. Repeatable.")
          @Nullable List<Path> confs)
      throws IOException {
    String hash = SoftwareHash.ofThisProcess().hex();
    Console.print(hash);
    List<String> objections = confs == null ? List.of() : RestartCheck.objections(confs, hash);
    objections.forEach(one -> Console.say("WARNING: " + one));
    return (objections.isEmpty() ? ExitCode.DONE : ExitCode.CANNOT_SUCCEED).code();
  }

  @Command(
      name = "new-certificate",
      description = {
        "Generate a node's next TLS key and print its certificate.",
        "The current key stays in use until 'countersign ring renew NAME --certificate"
            + " FILE' adds the PEM certificate to the configuration record."
      },
      mixinStandardHelpOptions = true)
  int newCertificate(
      @Option(
              names = "--conf",
              required = true,
              paramLabel = "FILE",
              description = "The node's configuration.")
          Path conf,
      @Option(
              names = "--days",
              paramLabel = "DURATION",
              defaultValue = "825d",
              converter = DurationConverter.Days.class,
              description = "Validity of the certificate (default: 825d; a bare number is days).")
          Duration validity)
      throws IOException {
    NodeConfig config = NodeConfigReader.read(conf);
    X509Certificate made =
        RenewedTls.make(NodeKeys.Sources.of(config), Clock.systemUTC().instant(), validity);
    Console.print(PublicKeyFile.pem("CERTIFICATE", encoded(made)).stripTrailing());
    return ExitCode.DONE.code();
  }

  private static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a fresh certificate has no encoding", e);
    }
  }

  private static void say(RingOptions options, String name, String what) {
    if (options.json()) {
      Console.json(Map.of("node", name, "result", what));
    } else {
      Console.say(name + ": " + what);
    }
  }
}
