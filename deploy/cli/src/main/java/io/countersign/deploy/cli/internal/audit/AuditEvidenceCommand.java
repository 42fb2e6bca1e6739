package io.countersign.deploy.cli.internal.audit;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.incidents.audit.ArchivedEvidence;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RecordOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.RingPin;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.EvidenceText;
import io.countersign.sheets.internal.evidence.EvidenceView;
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

/** {@code countersign audit evidence}: extracts a signature's evidence from a journal archive. */
@Writes(DefaultOutput.EVIDENCE)
@Command(
    name = "evidence",
    description = {
      "Extract the evidence of an old signature from an archive.",
      "Evidence shows who requested, approved and signed. The coordinator moves old"
          + " requests to archives beside its journal; this command needs no coordinator. To check the"
          + " result, run 'countersign verify FILE FILE.sig --evidence EVIDENCE --require key=NAME'.",
      "Example: countersign audit evidence 9c41e0b2 /mnt/archive/coordinator",
      "Exit codes: 0 written; 1 local error, or the archive has no such signature; 6 written, but it does not verify."
    },
    mixinStandardHelpOptions = true)
final class AuditEvidenceCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private RecordOptions record = new RecordOptions();

  @Parameters(
      index = "0",
      paramLabel = "REQUEST",
      description =
          "The request's id, or a unique prefix; the coordinator's log has it. For a release's evidence file, the path of the signature.")
  private String request = "";

  @Parameters(
      index = "1",
      paramLabel = "ARCHIVE",
      description =
          "The archive, a directory of archives, a copy of the journal itself, or a release's evidence file.")
  private Path archive = Path.of("");

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write the evidence (default: REQUEST.evidence).")
  private String output = "";

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (EvidenceFiles.isOfRelease(archive)) {
      ArchivedEvidence entry = ArchivedEvidence.ofRelease(archive, Path.of(request));
      return write(
          entry, record.isGiven() ? record.ring(options).genesis() : RingPin.of(options).genesis());
    }
    String prefix = RequestIds.digits(request);
    Ring ring = record.ring(options);
    return write(
        ArchivedEvidence.find(archive, prefix, ring, record.file(options)), ring.genesis());
  }

  private int write(ArchivedEvidence extracted, Octets pin)
      throws IOException, InterruptedException {
    OutputFile target =
        OutputFile.of(
            output.isEmpty() ? OutputFile.derived(extracted.id() + ".evidence") : output,
            OutputFile.Existing.forced(force),
            CommandInputs.of(
                options,
                archive,
                record.isGiven() ? record.file(options) : archive,
                Path.of(request)));
    target.writePrivately(Octets.of(extracted.evidence().octets()));
    Optional<EvidenceReport> report = extracted.check(pin, Console::say);
    report.map(EvidenceText::lines).orElse(List.of()).forEach(Console::say);
    ExitCode exit = report.isPresent() ? ExitCode.DONE : ExitCode.INTEGRITY;
    if (target.isStandardOutput()) {
      return exit.code();
    }
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("file", target.toString());
      result.put("good", report.isPresent());
      report.ifPresent(found -> result.put("evidence", EvidenceView.of(found)));
      Console.json(result);
    } else {
      Console.print(target.toString());
    }
    return exit.code();
  }
}
