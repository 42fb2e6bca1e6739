package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.signing.Demands;
import io.countersign.admin.internal.signing.KnownOpenPgpKeys;
import io.countersign.admin.internal.signing.ListVerification;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.admin.internal.signing.Verification;
import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.RingPin;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.sheets.internal.evidence.EvidenceText;
import io.countersign.sheets.internal.evidence.EvidenceView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign verify}: verifies a signature offline, against a public key or with its
 * evidence.
 */
@Command(
    name = "verify",
    description = {
      "Verify a signature offline.",
      "The format, scheme and hash function are detected automatically. A file that holds its own"
          + " signature (a JAR, an RPM, a Windows or UEFI binary, a JWS, OpenPGP clear text) can be given alone.",
      "With --evidence, the command also checks and shows who requested, approved and"
          + " signed. --ring then names the trusted ring: a local ring, the SHA-256 of its first"
          + " configuration record, a connection file, or a file with that record."
          + " Unless the ring has only one key for files, name the key that you expect with --require key=NAME.",
      "Example: countersign verify release.jar release.jar.sig --public-key"
          + " release.jar.public.pem",
      "Exit codes: 0 valid; 1 local error; 6 the evidence was altered or is for something"
          + " else; 10 bad signature; 11 signed with another key; 12 incomplete evidence; 13"
          + " something had expired or was revoked at signing time (an OpenPGP key: by now); 14 good, but a --require is missing or not met, or the approvers may have compared another file."
    },
    mixinStandardHelpOptions = true)
public final class VerifyCommand implements Callable<Integer> {

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The document; '-' is standard input.")
  private String file = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SIGNATURE",
      description = "Its signature: raw, base64, hex, or any format of 'sign --as'.")
  private Path signatureFile = Path.of("");

  @Option(
      names = "--list",
      paramLabel = "LIST",
      description =
          "In place of FILE: check all results of 'sign --list' with their evidence, and that they are one whole release.")
  private Optional<Path> list = Optional.empty();

  @Option(
      names = "--namespace",
      paramLabel = "TEXT",
      description = "The namespace that an SSH signature must have, such as git (default: file).")
  private Optional<String> namespace = Optional.empty();

  @Option(
      names = "--public-key",
      paramLabel = "PEM",
      description =
          "The public key or a certificate: PEM, DER, OpenSSH, JWK or an OpenPGP keyring.")
  private Path publicKey = Path.of("");

  @Option(
      names = "--evidence",
      paramLabel = "EVIDENCE",
      description = "The evidence file. The public key then comes from the trusted ring (--ring).")
  private Path evidence = Path.of("");

  @Option(
      names = "--require",
      paramLabel = "NAME=VALUE",
      description =
          "With --evidence or --list: demand a key, format, requester, approver, in-person approver, rebuilder, least number of approvers, rebuilders or people who compared (compared=2), refusals=0, or a CI job's repository, tag, branch, commit or claim.NAME. Repeatable.")
  private List<String> demands = new ArrayList<>();

  @Option(
      names = "--allow-signing-input",
      description =
          "Accept a file that looks like the bytes that a format signs for another, although its request names no file. The approvers may have compared that other file.")
  private boolean allowSigningInput;

  /** Returns the command as picocli makes it from {@code FILE SIGNATURE --public-key PEM}. */
  static VerifyCommand of(String file, Path signatureFile, Path publicKey) {
    VerifyCommand command = new VerifyCommand();
    command.file = file;
    command.signatureFile = signatureFile;
    command.publicKey = publicKey;
    return command;
  }

  @Override
  public Integer call() throws IOException {
    if (list.isPresent()) {
      return verifyList(list.get());
    }
    if (file.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "Missing required parameter: 'FILE', or --list LIST");
    }
    Verification.Result result =
        new Verification(
                file,
                signatureFile,
                namespace,
                publicKey,
                evidence,
                () -> RingPin.of(options),
                new Demands(demands, allowSigningInput))
            .run();
    return report(
        // A method reference would load FailureHandler, and with it picocli.
        result.failure().isPresent() ? FailureHandler.exit(result.failure().get()) : ExitCode.DONE,
        result.sentence(),
        result.evidence(),
        result.fileConfirmed());
  }

  private int verifyList(Path named) throws IOException {
    if (!(file + publicKey + evidence).isEmpty() || namespace.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "the list says what is verified: leave out FILE, --public-key, --evidence and --namespace");
    }
    ListedFiles files = ListedFiles.of(SigningList.read(named));
    return ListReport.verified(
        new ListVerification(files, RingPin.of(options), new Demands(demands, allowSigningInput))
            .run(new KnownOpenPgpKeys(options.home())),
        options.json());
  }

  private int report(
      ExitCode exit, String sentence, Optional<EvidenceReport> found, boolean fileConfirmed) {
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("good", exit == ExitCode.DONE);
      result.put("detail", sentence);
      found.ifPresent(all -> result.put("evidence", EvidenceView.of(all)));
      if (found.filter(all -> all.findings().request().subject() != null).isPresent()) {
        result.put("fileConfirmed", fileConfirmed);
      }
      Console.json(result);
    } else {
      Console.print(
          PendingRequests.printable(file.replace('/', '\u2215')).replace('\u2215', '/')
              + ": "
              + sentence);
      found.map(EvidenceText::lines).orElse(List.of()).forEach(line -> Console.print("  " + line));
      if (fileConfirmed) {
        Console.say(
            "the document confirms the size, SHA-256 and details that the requester stated");
      }
    }
    return exit.code();
  }
}
