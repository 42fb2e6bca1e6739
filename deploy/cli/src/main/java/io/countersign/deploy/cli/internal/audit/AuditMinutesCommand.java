package io.countersign.deploy.cli.internal.audit;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.minutes.AuditMinutes;
import io.countersign.admin.internal.minutes.Minutes;
import io.countersign.admin.internal.minutes.MinutesFolder;
import io.countersign.admin.internal.minutes.MinutesText;
import io.countersign.admin.internal.minutes.MinutesVerifier;
import io.countersign.admin.internal.minutes.NodeCopies;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.options.PastConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.RingPin;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.record.TrustAnchor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign audit minutes}: verifies a folder of minutes, or collects one. */
@Command(
    name = "minutes",
    description = {
      "Verify or collect a folder that proves what was signed.",
      "Given a folder, it verifies a meeting's or an auditor's minutes offline. --ring is then the ring's"
          + " fingerprint, as for 'verify --evidence', or a file with one of its public keys. With --output, it collects"
          + " the minutes of a key and a period. Both say whether the devices' logs prove the list complete.",
      "Example: countersign audit minutes 2031-04-07 --ring FINGERPRINT",
      "Example: countersign audit minutes --key release --since 2031-01-01 --card cy.card -o audit",
      "Exit codes: 0 proven and complete; 1 usage or local error; 2 remote error; 3 you may not see these requests;"
          + " 6 changed or false; 11 the ring lacks that public key; 12 incomplete."
    },
    mixinStandardHelpOptions = true)
final class AuditMinutesCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Parameters(paramLabel = "MINUTES", arity = "0..1", description = "The folder to verify.")
  private Optional<Path> folder = Optional.empty();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FOLDER",
      description = "Collect minutes into this new directory.")
  private Optional<Path> output = Optional.empty();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "The key's name, or its OpenPGP, SSH or SHA-256 fingerprint (default: all keys).")
  private String key = "";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = PastConverter.Start.class,
      description =
          "The period's start: a date (UTC), a time with a zone, or a duration ago such as 7d.")
  private String since = "";

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = PastConverter.End.class,
      description = "The period's end. A date includes its whole day.")
  private String until = "";

  @Option(
      names = "--from",
      paramLabel = "PATH",
      arity = "1..*",
      description =
          "Node directories, copies of devices' logs, journals or archives. With a device's log among them, the coordinator is not asked.")
  private List<Path> paths = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(
        folder.isPresent() != output.isPresent(),
        "give either a folder of minutes to verify, or --output to collect one");
    Minutes minutes = folder.isPresent() ? verify(folder.get()) : collect(output.orElseThrow());
    ExitCode exit =
        !minutes.faults().isEmpty()
            ? ExitCode.INTEGRITY
            : minutes.lacks().isEmpty() ? ExitCode.DONE : ExitCode.INCOMPLETE;
    if (options.json()) {
      Console.json(new Result(exit.code(), minutes));
    } else {
      MinutesText.lines(minutes).forEach(Console::print);
    }
    return exit.code();
  }

  private record Result(int exit, @JsonUnwrapped Minutes minutes) {}

  private Minutes verify(Path path) throws IOException, InterruptedException {
    require(
        (key + since + until).isEmpty() && paths.isEmpty(),
        "minutes are verified as a whole: leave out --key, --since, --until and --from");
    MinutesVerifier verifier = new MinutesVerifier(new MinutesFolder(path));
    Optional<Path> keyFile = keyFile(options.ringOptions().ringWord());
    return keyFile.isPresent()
        ? verifier.verify(PublicKeyFile.read(keyFile.get()))
        : verifier.verify(RingPin.of(options.ringOptions()));
  }

  private Minutes collect(Path path) throws IOException, InterruptedException {
    long from = since.isEmpty() ? 0 : Math.max(0, Long.parseLong(since));
    long to =
        Math.min(
            SigningRequest.LAST_SECOND, until.isEmpty() ? Long.MAX_VALUE : Long.parseLong(until));
    require(from <= to, "--since must not be later than --until");
    NodeCopies copies = NodeCopies.of(paths);
    AuditMinutes audit = new AuditMinutes(key, from, to, copies, path, Console::say);
    if (!copies.logs().isEmpty()) {
      return offline(audit, options.ringOptions());
    }
    if (options.isPerson()) {
      try (Approver person = options.open()) {
        return audit.as(person);
      }
    }
    try (Session session = options.requester()) {
      return audit.as(session);
    }
  }

  /** Returns the file that {@code --ring} names, if it holds an OpenPGP or PEM key. */
  private static Optional<Path> keyFile(String word) throws IOException {
    if (Name.isValid(word) || !Files.isRegularFile(Path.of(word))) {
      return Optional.empty();
    }
    byte[] start = TextFile.bytes(Path.of(word), 4096);
    boolean isKey =
        PublicKeyFile.isOpenPgp(start)
            || new String(start, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
    return isKey ? Optional.of(Path.of(word)) : Optional.empty();
  }

  private static Minutes offline(AuditMinutes audit, RingOptions ring)
      throws IOException, InterruptedException {
    TrustAnchor anchor = RingPin.of(ring);
    String word = ring.ringWord();
    if (!Name.isValid(word)) {
      return audit.offline(
          anchor, Optional.of(Path.of(word)).filter(_ -> word.endsWith(".jws")), Optional.empty());
    }
    ClientConfig requester = NodeConfigReader.readClient(ring.folder().clientConfig());
    return audit.offline(
        anchor, Optional.of(requester.recordFile()), Optional.of(requester.folder()));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new CommandFailure(ExitCode.LOCAL, otherwise);
    }
  }
}
