package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.service.OperatorClient;
import io.countersign.admin.internal.service.ServiceControl;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.keys.EngineStatus;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.node.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that show and change the state of one server. */
final class StateCommands {
  private StateCommands() {}

  private static List<String> line(Status status) {
    String state = status.reason().startsWith(status.state()) ? status.reason() : status.state();
    String more =
        status.reason().isEmpty() || state.equals(status.reason())
            ? ""
            : ", but " + status.reason();
    return List.of(status.node() + " is " + state + more);
  }

  private static ExitCode report(AdminCommand command, ServiceControl.Result result) {
    report(command, result.status());
    return FailureHandler.exit(result.outcome());
  }

  private static ExitCode report(AdminCommand command, Status status) {
    return command.print(status, line(status));
  }

  /** The limit of a command that follows a change. */
  static final class Wait {
    @Option(
        names = "--wait",
        paramLabel = "DURATION",
        defaultValue = "5m",
        converter = DurationConverter.Seconds.class,
        description = "How long to wait before exit 4 (default: 5m; a bare number is seconds).")
    private Duration wait = Duration.ZERO;

    Deadline end() {
      return Deadline.after(wait);
    }
  }

  @Command(
      name = "status",
      description = {
        "Show a service's state, policy, engines and audit trail.",
        "Exits with 0 if it serves applications, and with 5 if it does not."
      })
  static final class Show extends AdminCommand {
    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      ServiceControl.Report report = ServiceControl.report(service);
      Status status = report.service();
      List<String> text = new ArrayList<>(List.of(status.node() + " is " + status.state()));
      report.findings().stream()
          .filter(finding -> ServiceAssessment.DUAL_CONTROL.stream().noneMatch(finding::has))
          .forEach(finding -> text.add("  finding  " + finding.sentence()));
      text.add("  address  " + service.url());
      text.add("  domain   " + status.domain());
      text.add("  policy   " + (status.policy() == 0 ? "none" : "serial " + status.policy()));
      if (!status.request().isEmpty()) {
        text.add("  request  " + status.request());
      }
      text.add("  audit    " + describe(report.audit()));
      report.engines().forEach(engine -> text.add("  engine   " + describe(engine)));
      text.addAll(describe(report.dualControl()));
      print(report, text);
      return status.ready() ? ExitCode.DONE : ExitCode.CANNOT_SUCCEED;
    }

    private static List<String> describe(CriticalSettings.Report control) {
      List<String> text = new ArrayList<>();
      control.problems().forEach(problem -> text.add("  problem  " + problem));
      control.singleFactor().forEach(name -> text.add("  control  no second factor for " + name));
      if (!control.uncontrolled().isEmpty()) {
        text.add("  control  not yet under dual control; the policy's block dual-control lacks:");
        control.uncontrolled().forEach(line -> text.add("             " + line));
      }
      return text.isEmpty() ? List.of("  control  all under dual control") : text;
    }

    private static String describe(Audit.Trail trail) {
      return trail.collector().isEmpty()
          ? trail.head() + " entries, not forwarded"
          : "%d entries, %d forwarded to %s, %s%s"
              .formatted(
                  trail.head(),
                  trail.forwarded(),
                  trail.collector(),
                  trail.acknowledged() ? "acknowledged" : "unacknowledged",
                  after(trail.problem()));
    }

    private static String describe(EngineStatus engine) {
      return "%s (%s), %d uses%s%s"
          .formatted(
              engine.name(),
              engine.kind(),
              engine.uses(),
              engine.fingerprint().isEmpty() ? "" : ", fingerprint " + engine.fingerprint(),
              after(engine.problem()));
    }

    private static String after(String problem) {
      return problem.isEmpty() ? "" : ": " + problem;
    }
  }

  @Command(
      name = "unseal",
      description = {
        "Ask the ring for the service's root key.",
        "A service is sealed at every start. Unsealing is a request that needs the approvers of t"
            + " devices. Exits with 3 if it is refused, 4 if it still waits, and 5 if it failed."
      })
  static final class Unseal extends AdminCommand {
    @Mixin private Wait wait = new Wait();

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      return report(this, ServiceControl.unseal(service, wait.end(), Console::say));
    }
  }

  @Command(name = "seal", description = "Wipe the service's keys from its memory.")
  static final class Seal extends AdminCommand {
    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      if (!confirmation
          .advisory(options().isNonInteractive())
          .confirm(
              List.of("The service will refuse all calls until the ring's approvers unseal it."))) {
        throw new CommandFailure(ExitCode.LOCAL, RingUpdater.NOT_CONFIRMED);
      }
      return report(this, ServiceControl.seal(service));
    }
  }

  @Command(name = "start", description = "Let a stopped service serve applications again.")
  static final class Start extends AdminCommand {
    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      return report(this, ServiceControl.start(service));
    }
  }

  @Command(
      name = "stop",
      description = {
        "Refuse applications at once, but stay unsealed.",
        "Running calls fail. To let them finish, use quiesce."
      })
  static final class Stop extends AdminCommand {
    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      return report(this, ServiceControl.stop(service));
    }
  }

  @Command(name = "quiesce", description = "Refuse new calls, finish the running ones, and stop.")
  static final class Quiesce extends AdminCommand {
    @Mixin private Wait wait = new Wait();

    @Override
    ExitCode run(OperatorClient service) throws InterruptedException {
      return report(this, ServiceControl.quiesce(service, wait.end()));
    }
  }
}
