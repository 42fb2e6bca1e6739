package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

/** {@code countersign ring ceremony verify}: verifies a transcript offline. */
@Command(
    name = "verify",
    description = {
      "Verify a ceremony's transcript and list what it proves.",
      "The command needs nothing but the file.",
      "Example: countersign ring ceremony verify ceremonies/harbour-1a2b3c4d/transcript",
      "Exit codes: 0 valid and complete; 1 usage or local error; 5 valid, but the"
          + " ceremony did not complete; 6 the transcript was altered."
    },
    mixinStandardHelpOptions = true)
final class CeremonyVerifyCommand implements Callable<Integer> {
  @Mixin private HomeOptions options = new HomeOptions();

  @Parameters(paramLabel = "TRANSCRIPT", description = "The transcript that the relay wrote.")
  private Path file = Path.of("");

  @Option(
      names = "--plan",
      paramLabel = "PLAN",
      description =
          "Require the transcript to match this plan or ring file. To confirm whose"
              + " keys it holds, also compare the record hash that all participants saw.")
  private Optional<Path> plan = Optional.empty();

  @Option(
      names = "--certificates",
      paramLabel = "DIR",
      description = "Write all certificates to DIR, including the temporary ones.")
  private Path certificates = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    TranscriptFile transcript = TranscriptFile.read(file, /* whole= */ true);
    if (plan.isPresent()) {
      requirePlan(transcript.plan(), plan.get());
    }
    TranscriptCheck.Report report;
    try {
      report = transcript.check();
    } catch (CeremonyException e) {
      throw new CommandFailure(ExitCode.INTEGRITY, String.valueOf(e.getMessage()));
    }
    if (!certificates.toString().isEmpty()) {
      write(certificates.resolve("temporary"), transcript.temporary());
      if (report.outcome().isPresent()) {
        write(certificates, report.outcome().get().certificates());
      }
    }
    if (options.json()) {
      Console.json(json(report));
    } else {
      lines(report).forEach(Console::print);
    }
    boolean ended = report.waitingFor().isEmpty() && report.fault().isEmpty();
    return (ended ? ExitCode.DONE : ExitCode.CANNOT_SUCCEED).code();
  }

  /** Writes each certificate to NAME.pem in a directory, which is created if necessary. */
  private void write(Path folder, Map<String, Octets> byName)
      throws IOException, InterruptedException {
    PrivateFiles.folder(folder);
    List<Path> inputs = List.of(file, plan.orElse(file));
    for (Map.Entry<String, Octets> one : byName.entrySet()) {
      String pem = PublicKeyFile.pem("CERTIFICATE", one.getValue().toByteArray());
      String name = folder.resolve(one.getKey() + ".pem").toString();
      OutputFile.of(OutputFile.derived(name), OutputFile.Existing.REPLACE, inputs)
          .writePrivately(Octets.of(pem.getBytes(StandardCharsets.US_ASCII)));
    }
  }

  private static void requirePlan(Plan found, Path file) throws IOException {
    String wanted = PlanFile.readLike(file, found).id();
    if (!found.id().equals(wanted)) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          "the transcript is of ceremony " + found.id() + ", and the plan of " + wanted);
    }
  }

  static List<String> lines(TranscriptCheck.Report report) {
    List<String> lines = new ArrayList<>();
    report.proven().forEach(one -> lines.add("  - " + one));
    report.fault().ifPresent(fault -> lines.add("STOPPED: " + fault));
    report.waitingFor().ifPresent(whom -> lines.add("NOT ENDED: it waits for " + whom));
    lines.add("transcript " + report.head());
    return lines;
  }

  static Map<String, Object> json(TranscriptCheck.Report report) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("transcript", report.head());
    json.put("proven", report.proven());
    json.put("waitingFor", report.waitingFor().orElse(""));
    json.put("fault", report.fault().map(Object::toString).orElse(""));
    json.put("record", report.outcome().map(made -> made.pin().hex()).orElse(""));
    return json;
  }
}
