package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.RingPin;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.sheets.internal.evidence.EvidenceScope;
import io.countersign.sheets.internal.evidence.EvidenceText;
import io.countersign.sheets.internal.evidence.EvidenceView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign request combine}: combines a bundle of partial signatures offline, in place of
 * the coordinator.
 */
@Writes({DefaultOutput.SIGNATURE, DefaultOutput.SIGNED_COPY, DefaultOutput.EVIDENCE})
@Command(
    name = "combine",
    description = {
      "Combine partial signatures into a signature offline.",
      "The command needs no secret. It runs the checks of 'verify --evidence' and writes"
          + " FILE.sig. A bundle comes from 'countersign sign FILE --combine later --output"
          + " BUNDLE'; any evidence file is also a bundle.",
      "Example: countersign request combine release.bundle release.jar",
      "Exit codes: 0 written; 1 local error; 6 the bundle was altered or holds a wrong"
          + " value; 12 it is incomplete; 13 something in it had expired or was revoked."
    },
    mixinStandardHelpOptions = true)
public final class CombineCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(index = "0", paramLabel = "BUNDLE", description = "The partial signatures.")
  private Path bundle = Path.of("");

  @Parameters(index = "1", paramLabel = "FILE", description = "The document.")
  private String file = "";

  @Option(
      names = "--force",
      description = "Replace an existing signature file that has different content.")
  private boolean force;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write the signature (default: FILE.sig; '-' is standard output).")
  private String output = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    DocumentSource source = new DocumentSource(file);
    EvidenceFile given = EvidenceFiles.read(bundle);
    boolean trusted =
        spec.commandLine().getParseResult().hasMatchedOption("--ring")
            || System.getenv("COUNTERSIGN_RING") != null;
    TrustAnchor pin =
        trusted
            ? RingPin.of(options)
            : EvidenceFiles.checked(() -> TrustAnchor.of(EvidenceCheck.claimedRing(given)));
    OutputFile target =
        OutputFile.of(
                output.isEmpty() ? source.defaultOutput() : output,
                OutputFile.Existing.forced(force),
                CommandInputs.of(options, bundle, source.path()))
            .apartFromJson(options.json());
    Document document = EvidenceFiles.document(file);
    EvidenceReport found =
        EvidenceFiles.checked(() -> {
          Subject signed = EvidenceFiles.subject(document);
          EvidenceReport report =
              EvidenceCheck.reportUnder(
                  given, pin.verify(given.records()), signed, Optional.empty());
          EvidenceScope.requireOwnBytes(report.findings().request(), signed);
          return report;
        });
    target.write(found.findings().signature().octets());
    EvidenceText.lines(found).forEach(Console::say);
    EvidenceScope.doubt(found.findings().request(), document.content()).ifPresent(Console::say);
    if (!trusted) {
      Console.say(
          "no --ring was given, so the ring and key are not authenticated: run verify with a public"
              + " key that you trust");
    }
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", ExitCode.DONE.code());
      result.put("signature", target.toString());
      result.put("evidence", EvidenceView.of(found));
      Console.json(result);
    } else if (!target.isStandardOutput()) {
      Console.print(target.toString());
    }
    return ExitCode.DONE.code();
  }
}
