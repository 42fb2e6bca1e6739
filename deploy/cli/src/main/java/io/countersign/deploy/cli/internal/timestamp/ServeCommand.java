package io.countersign.deploy.cli.internal.timestamp;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.timestamp.RingStamper;
import io.countersign.client.internal.timestamp.TimeStampAuthority;
import io.countersign.client.internal.timestamp.TimeStampServer;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.serve.Serving;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign serve timestamp}: answers time-stamp queries until it is stopped. */
@Command(
    name = "timestamp",
    description = {
      "Answer time-stamp queries over HTTP until stopped.",
      "The key needs the purpose timestamp, and machines as approvers or a grant. Anyone who can"
          + " connect gets tokens. Ctrl-C or SIGTERM stops it after the open queries.",
      "Example: countersign serve timestamp --key tsa --certificate tsa-chain.pem",
      "Exit codes: 1 the key, the certificate or the address cannot be used; 130 or 143 stopped."
    },
    mixinStandardHelpOptions = true)
final class ServeCommand implements Callable<Integer> {

  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  /** The time that a request gets for its transfer, besides the wait for the signature. */
  private static final Duration TRANSFER = Duration.ofSeconds(5);

  @Mixin private RingOptions options = new RingOptions();

  @Option(names = "--key", required = true, paramLabel = "KEY", description = "The signing key.")
  private String key = "";

  @Option(
      names = "--certificate",
      required = true,
      paramLabel = "CHAIN.pem",
      description = "The key's time-stamping certificate, then its issuers.")
  private Path certificate = Path.of("");

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:3161",
      description = "Where to listen (default: 127.0.0.1:3161). Port 0 picks a free one.")
  private String listen = "";

  @Option(
      names = "--policy",
      paramLabel = "OID",
      defaultValue = "2.5.29.32.0",
      description = "The policy that tokens name (default: 2.5.29.32.0, any policy).")
  private String policy = "";

  @Option(
      names = "--grant",
      paramLabel = "ID",
      arity = "0..1",
      fallbackValue = "any",
      description = "Sign under this grant, or without an id under any that can be used.")
  private Optional<String> grant = Optional.empty();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "10s",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for each signature (default: 10s).")
  private Duration wait = Duration.ZERO;

  /** The command's output once it listens. */
  record Listening(String url, String key, String policy, long accuracySeconds) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    InetSocketAddress address = Serving.address(listen);
    if (wait.toSeconds() < 1 || wait.compareTo(LONGEST_WAIT) > 0) {
      throw new CommandFailure(ExitCode.LOCAL, "--wait must be 1 second to 1 minute");
    }
    List<X509Certificate> chain =
        CertificateReader.read(certificate).stream()
            .map(der -> RecordKeys.certificate(key, der.hex()))
            .toList();
    try (Session session = Session.current(options.existing(), Console::say)) {
      Ring.KeySet keySet = session.signingKey(key);
      RingStamper stamper = new RingStamper(session.access(), key, grant, wait);
      TimeStampAuthority authority =
          new TimeStampAuthority(stamper, chain, policy, Clock.systemUTC(), Console::say);
      requireCheckedTimes(session.ring(), keySet);
      TimeStampServer server = start(authority, address);
      return Serving.untilStopped(
          server::close,
          () ->
              announce(
                  address,
                  server.address().getPort(),
                  LimitRule.timeTolerance(session.ring(), key)));
    }
  }

  private TimeStampServer start(TimeStampAuthority authority, InetSocketAddress address) {
    try {
      return TimeStampServer.start(authority, address, wait.plus(TRANSFER));
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "cannot listen on %s (%s): choose another with --listen".formatted(listen, Causes.of(e)));
    }
  }

  /** Refuses a key that a requester could have sign a time that no device checks. */
  private void requireCheckedTimes(Ring ring, Ring.KeySet keySet) {
    Purposes purposes = keySet.record().purposes();
    if (purposes.contains(Purposes.DOCUMENT) || purposes.contains("cms")) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "key %1$s is for %2$s, so a requester could have it state any time: use a key of its own, or run 'countersign key purposes %1$s timestamp csr'"
              .formatted(key, purposes));
    }
    if (!LimitRule.checksBareTimeStamps(ring)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "key %1$s still signs a bare TSTInfo with any time: run 'countersign key limits %1$s --time-tolerance 5s'"
              .formatted(key));
    }
  }

  private void announce(InetSocketAddress address, int port, Duration accuracy) {
    String host = address.getHostString();
    String url = "http://%s:%d/".formatted(host.contains(":") ? "[" + host + "]" : host, port);
    if (options.json()) {
      Console.json(new Listening(url, key, policy, accuracy.toSeconds()));
    } else {
      Console.print(
          "time stamps of key %s, accurate to %s, at %s"
              .formatted(key, Durations.text(accuracy), url));
    }
  }
}
