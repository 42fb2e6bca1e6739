package io.countersign.deploy.cli;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RenewedTls;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign admin}: changes of the ring while it runs (I3). Each is its next record,
 * signed by the swa key as any document is, so that people at t devices have to say yes.
 */
@Command(
    name = "admin",
    description = "Change the ring while it runs: every change is signed by the swa key.",
    mixinStandardHelpOptions = true,
    subcommands = AddKeyCommand.class)
final class AdminCommands {
  static final String EXITS =
      "Exit codes: 0 done, 2 not reached, 3 refused, 4 waits for people, 5 cannot succeed, 6"
          + " integrity.";

  private final Clock clock = Clock.systemUTC();

  @Command(
      name = "revoke",
      description = {
        "Revoke a node, requester, agent, heartbeat source or satellite, for good.",
        "It is refused from the moment the record is in force, also in the middle of an attempt.",
        EXITS
      },
      mixinStandardHelpOptions = true)
  int revoke(
      @Mixin RingOptions options,
      @Mixin AdminOptions admin,
      @Parameters(paramLabel = "NAME", description = "Whom.") String name)
      throws IOException, InterruptedException {
    return changed(options, admin, ring -> RingChange.of(ring).revoke(name), name + " is revoked");
  }

  @Command(
      name = "renew",
      description = {
        "Give a party a new TLS key and certificate; the node takes it without a restart.",
        "Without --certificate the key is made here, in the folder of the local ring's node.",
        EXITS
      },
      mixinStandardHelpOptions = true)
  int renew(
      @Mixin RingOptions options,
      @Mixin AdminOptions admin,
      @Option(
              names = "--certificate",
              paramLabel = "PEM",
              description = "The certificate that 'node new-certificate' made where the node runs.")
          @Nullable Path certificate,
      @Option(
              names = "--days",
              paramLabel = "N",
              defaultValue = "825",
              description = "How long a certificate made here lasts (default: 825).")
          int days,
      @Option(
              names = "--stolen",
              description = {
                "The key before is not believed any more, from this moment on. (Without this it is",
                "until the next renewal, so that the party hears of the new one over it.)"
              })
          boolean stolen,
      @Parameters(paramLabel = "NAME", description = "Whose.") String name)
      throws IOException, InterruptedException {
    X509Certificate renewed =
        certificate == null ? made(options.existing(), name, days) : read(certificate);
    return changed(
        options,
        admin,
        ring -> RingChange.of(ring).renew(name, renewed, !stolen),
        name + " has a new certificate until " + renewed.getNotAfter().toInstant());
  }

  @Command(
      name = "extend",
      description = {
        "Let people's cards count for longer. Do it before they end, which is for all at once after"
            + " a",
        "ceremony: when too few count, nobody can approve anything any more, this included.",
        EXITS
      },
      mixinStandardHelpOptions = true)
  int extend(
      @Mixin RingOptions options,
      @Mixin AdminOptions admin,
      @Option(
              names = "--days",
              paramLabel = "N",
              defaultValue = "825",
              description = "How long from now on (default: 825).")
          int days,
      @Parameters(paramLabel = "AGENT", arity = "0..*", description = "Whose (default: all).")
          @Nullable List<String> agents)
      throws IOException, InterruptedException {
    if (days < 1) {
      throw new CommandFailure(ExitCode.LOCAL, "--days must be at least 1");
    }
    List<String> whose = agents == null ? List.of() : agents;
    Instant until = clock.instant().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.DAYS);
    return changed(
        options,
        admin,
        ring -> {
          RingChange change = RingChange.of(ring);
          (whose.isEmpty() ? endingBefore(ring, until) : whose)
              .forEach(agent -> change.extend(agent, until));
          return change;
        },
        "cards of "
            + (whose.isEmpty() ? "all agents" : String.join(", ", whose))
            + " count for "
            + days
            + " days");
  }

  private static List<String> endingBefore(Ring ring, Instant until) {
    List<String> agents =
        ring.record().cards().entrySet().stream()
            .filter(card -> card.getValue() < until.getEpochSecond())
            .map(Map.Entry::getKey)
            .toList();
    if (agents.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "all cards count beyond " + until + " already");
    }
    return agents;
  }

  @Command(
      name = "guard",
      description = {
        "Change what devices need to hear in order to go on: from all, or from those that are"
            + " named.",
        "Each obeys at once, without a restart; the silence so far counts on.",
        "It shows the change, and asks first at a terminal.",
        EXITS
      },
      mixinStandardHelpOptions = true)
  int guard(
      @Mixin RingOptions options,
      @Mixin AdminOptions admin,
      @Mixin GuardOptions guard,
      @Mixin Confirmation confirmation,
      @Parameters(paramLabel = "DEVICE", arity = "0..*", description = "Whose (default: all).")
          @Nullable List<String> devices)
      throws IOException, InterruptedException {
    List<String> whose = devices == null ? List.of() : devices;
    return changed(
        options,
        admin,
        confirmation,
        ring -> guard.consequences(ring, whose),
        ring -> guard.of(ring, whose),
        "guards of " + (whose.isEmpty() ? "all devices" : String.join(", ", whose)) + " changed");
  }

  @Command(
      name = "delete-key",
      description = {
        "Delete a key, for good: it signs nothing any more, and its devices destroy their shares.",
        "What it signed can still be verified. At a terminal it asks first.",
        EXITS
      },
      mixinStandardHelpOptions = true)
  int deleteKey(
      @Mixin RingOptions options,
      @Mixin AdminOptions admin,
      @Mixin Confirmation confirmation,
      @Parameters(paramLabel = "KEY", description = "Which; never swa.") String name)
      throws IOException, InterruptedException {
    return changed(
        options,
        admin,
        confirmation,
        ring -> deletion(ring, name),
        ring -> RingChange.of(ring).deleteKey(name),
        "key " + name + " is deleted");
  }

  /** What deleting a key does. Empty for a key that cannot be deleted: the change says why. */
  private static List<String> deletion(Ring ring, String name) {
    return name.equals(RingRecord.SWA) || ring.key(name).isEmpty()
        ? List.of()
        : List.of(
            "This deletes key %s of ring %s for good: its devices destroy their shares, and it can never sign again."
                .formatted(name, ring.name()));
  }

  @Command(
      name = "record",
      description = {
        "Fetch what is new of the ring's record and show the one in force.",
        "Exit codes: 0 done, 2 not reached, 6 integrity."
      },
      mixinStandardHelpOptions = true)
  int record(@Mixin RingOptions options) throws IOException, InterruptedException {
    try (Session session = Session.open(options.existing())) {
      Administration administration = new Administration(session, options.existing(), clock);
      administration.fetch();
      Ring ring = session.ring();
      List<String> revoked = Administration.revoked(ring);
      if (options.json()) {
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("ring", ring.name());
        result.put("record", ring.sequence());
        result.put("hash", ring.hash().hex());
        result.put("revoked", revoked);
        Map<String, String> expiries = new LinkedHashMap<>();
        ring.parties()
            .forEach(p -> expiries.put(p.name(), p.tls().getNotAfter().toInstant().toString()));
        result.put("certificates", expiries);
        Map<String, String> cards = new LinkedHashMap<>();
        ring.record()
            .cards()
            .forEach((agent, end) -> cards.put(agent, Instant.ofEpochSecond(end).toString()));
        result.put("cards", cards);
        Console.json(result);
      } else {
        Console.print("ring %s, record %d".formatted(ring.name(), ring.sequence()));
        Console.print("  hash     " + ring.hash().hex());
        Console.print("  revoked  " + (revoked.isEmpty() ? "nobody" : String.join(", ", revoked)));
        ring.parties().stream()
            .filter(p -> !p.revoked())
            .forEach(
                p ->
                    Console.print(
                        "  %-16s certificate until %s"
                            .formatted(p.name(), p.tls().getNotAfter().toInstant())));
        ring.record()
            .cards()
            .forEach(
                (agent, end) ->
                    Console.print(
                        "  %-16s card until %s".formatted(agent, Instant.ofEpochSecond(end))));
      }
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "take",
      description = {
        "Take records of the ring from files, where the coordinator cannot be asked.",
        "Exit codes: 0 done, 1 a file cannot be read, 6 one is not the next record."
      },
      mixinStandardHelpOptions = true)
  int take(
      @Mixin RingOptions options,
      @Parameters(paramLabel = "FILE", arity = "1..*", description = "In the records' order.")
          List<Path> files)
      throws IOException {
    try (Session session = Session.open(options.existing())) {
      Administration administration = new Administration(session, options.existing(), clock);
      for (Path file : files) {
        administration.obey(Files.readString(file).strip());
      }
      Console.say(
          "record %d of ring %s".formatted(session.ring().sequence(), session.ring().name()));
    }
    return ExitCode.DONE.code();
  }

  private int changed(
      RingOptions options, AdminOptions admin, Administration.Change change, String done)
      throws IOException, InterruptedException {
    return changed(options, admin, new Confirmation(), ring -> List.of(), change, done);
  }

  /**
   * @param consequences shown and confirmed first, unless there are none
   */
  private int changed(
      RingOptions options,
      AdminOptions admin,
      Confirmation confirmation,
      Function<Ring, List<String>> consequences,
      Administration.Change change,
      String done)
      throws IOException, InterruptedException {
    try (Session session = Session.open(options.existing())) {
      Administration administration = new Administration(session, options.existing(), clock);
      administration.fetch();
      List<String> shown = consequences.apply(session.ring());
      if (!shown.isEmpty()) {
        confirmation.require(shown, options.isNonInteractive());
      }
      return administration.carryOut(change, admin.patience(), options.json(), done);
    }
  }

  private X509Certificate made(RingFolder folder, String name, int days) throws IOException {
    return RenewedTls.make(files(folder, name), name, clock.instant(), Duration.ofDays(days));
  }

  /** Where a party of the local ring has its TLS key. */
  static NodeConfig.TlsFiles files(RingFolder folder, String name) {
    if (!Name.isValid(name)) {
      throw new CommandFailure(ExitCode.LOCAL, "'" + Name.printable(name) + "' is no name");
    }
    if (folder.nodeNames().contains(name)) {
      return NodeConfigReader.read(folder.node(name).config()).tls();
    }
    var client = NodeConfigReader.readClient(folder.clientConfig());
    if (client.requester().equals(name)) {
      return client.tls();
    }
    throw new CommandFailure(
        ExitCode.LOCAL,
        "there is no folder of "
            + name
            + " here: make the certificate where it runs with 'countersign node new-certificate'"
            + " and name it with --certificate");
  }

  static X509Certificate read(Path pem) throws IOException {
    try (InputStream in = Files.newInputStream(pem)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    } catch (CertificateException e) {
      throw new CommandFailure(ExitCode.LOCAL, pem + " is no certificate: " + e.getMessage());
    }
  }
}
