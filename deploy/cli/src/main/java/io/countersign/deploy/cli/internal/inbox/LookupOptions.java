package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.lookup.DeviceAccount;
import io.countersign.admin.internal.incidents.lookup.Origin;
import io.countersign.admin.internal.incidents.lookup.SignatureLookup;
import io.countersign.admin.internal.incidents.lookup.SignedRequests;
import io.countersign.admin.internal.incidents.lookup.SuspectFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Inbox;
import io.countersign.sheets.internal.evidence.EvidenceView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which {@code request list} finds the request behind a signature. */
final class LookupOptions {
  @Option(
      names = "--signature",
      paramLabel = "FILE",
      description =
          "Did we sign this? Find the request, approvers and evidence of a signed file, or of a detached or raw signature.")
  private Optional<Path> signature = Optional.empty();

  @Option(
      names = "--document",
      paramLabel = "FILE",
      description = "With a detached or raw --signature: the file that it should be for.")
  private Optional<Path> document = Optional.empty();

  @Mixin private DistrustOption distrust = new DistrustOption();

  private record Result(int exit, String answer, List<OneSignature> signatures) {}

  private record OneSignature(
      String answer,
      String detail,
      String key,
      List<String> notes,
      List<HistoryEntry> requests,
      List<EvidenceView> evidence) {
    static OneSignature of(Origin origin, Path file) {
      return new OneSignature(
          origin.verdict().label(),
          origin.sentence(file),
          origin.key(),
          origin.notes(),
          origin.requests().stream().map(one -> one.entry().shown()).toList(),
          origin.requests().stream()
              .flatMap(one -> one.evidence().stream())
              .map(EvidenceView::of)
              .toList());
    }
  }

  boolean isGiven() {
    return signature.isPresent() || document.isPresent() || !distrust.devices().isEmpty();
  }

  /** Prints the answer, and returns the exit code. */
  int run(ApproverOptions options, Optional<String> principal)
      throws IOException, InterruptedException {
    Path path =
        signature.orElseThrow(() ->
            new CommandFailure(
                ExitCode.LOCAL,
                (document.isPresent() ? "--document" : "--distrust") + " needs --signature FILE"));
    List<Origin> origins = find(SuspectFile.read(path, document), options, principal);
    Origin.Verdict verdict = Origin.worst(origins);
    int exit = exit(verdict).code();
    if (options.json()) {
      Console.json(
          new Result(
              exit,
              verdict.label(),
              origins.stream().map(one -> OneSignature.of(one, path)).toList()));
    } else {
      origins.forEach(one -> one.lines(path).forEach(Console::print));
    }
    return exit;
  }

  private List<Origin> find(SuspectFile file, ApproverOptions options, Optional<String> principal)
      throws IOException, InterruptedException {
    if (options.isPerson()) {
      try (Approver person = options.open()) {
        Inbox inbox = principal.map(person.inbox()::actingFor).orElseGet(person::inbox);
        return new SignatureLookup(
                SignedRequests.of(person.ring(), inbox, Console::say),
                DeviceAccount.from(
                    DeviceLogs.of(person, principal).distrusting(distrust.devices())))
            .run(file);
      }
    }
    try (Session session = Session.current(options.ringOptions().existing(), Console::say)) {
      return new SignatureLookup(
              new SignedRequests(
                  session.ring(), session.api()::history, session::evidence, Console::say),
              DeviceAccount.from(DeviceLogs.of(session).distrusting(distrust.devices())))
          .run(file);
    }
  }

  private static ExitCode exit(Origin.Verdict verdict) {
    return switch (verdict) {
      case SIGNED -> ExitCode.DONE;
      case FOREIGN -> ExitCode.WRONG_KEY;
      case UNPROVEN, UNKNOWN -> ExitCode.INCOMPLETE;
      case CHANGED -> ExitCode.BAD_SIGNATURE;
      case OMITTED, OUTSIDE -> ExitCode.INTEGRITY;
    };
  }
}
