package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.hosts.ring.LastKnownTokensAndBackups;
import io.countersign.admin.internal.hosts.ring.NodeHost;
import io.countersign.admin.internal.hosts.ring.RingStatus;
import io.countersign.admin.internal.hosts.survey.CoordinatorSurvey;
import io.countersign.admin.internal.meeting.BetweenMeetings;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.PlainArguments;
import io.countersign.deploy.cli.internal.options.PlainCommand;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.deploy.local.internal.SharedProcess;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign status}: prints the coordinator's view of the ring. */
@Command(
    name = "status",
    description = {
      "Show whether the ring is healthy, and the cure if it is not.",
      "On a laptop between meetings, it shows who last met when, and what expires when.",
      "Exit codes: 0 shown; 1 local error; 2 coordinator unreachable."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements PlainCommand {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ProposerOptions who = new ProposerOptions();

  @Option(names = "--all", description = "Show each device, approver, lock, copy and request.")
  private boolean all;

  @Override
  public void take(PlainArguments arguments) {
    all = arguments.flag("--all");
    options.take(arguments);
    who.takeEnvironment();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<Proposer> person = who.proposer(options);
    if (person.isPresent()) {
      return show(person.get().folder());
    }
    try {
      return show(NodeHost.requireRequester(options.existing()));
    } catch (AdminException | ConfigException e) {
      return unanswered(e, lostRequester().orElseThrow(() -> e));
    }
  }

  private Optional<Assessment> lostRequester() throws InterruptedException {
    return RequesterFiles.finding(options.folder())
        .map(lost -> new Assessment(List.of(), List.of(lost)));
  }

  private int show(RingFolder folder) throws IOException, InterruptedException {
    try (Session session = who.open(options, Console::say)) {
      Optional<BetweenMeetings> laptop = BetweenMeetings.of(options.home(), folder, session);
      if (laptop.isPresent()) {
        return show(laptop.get());
      }
      RingStatus found;
      try {
        found = RingStatus.read(session, folder, Console::say);
      } catch (ApiException e) {
        boolean several = session.ring().inForce(Role.COORDINATOR).size() > 1;
        if (!e.code().equals("unreachable") && !(several && e.code().equals("standby"))) {
          throw e;
        }
        Optional<Assessment> own = session.isByCard() ? Optional.empty() : lostRequester();
        if (own.isPresent()) {
          return unanswered(e, own.get());
        }
        TokensAndBackups kept = new LastKnownTokensAndBackups(folder, session.ring()).offline();
        return unanswered(
            e,
            several
                ? CoordinatorSurvey.of(session.api().connections(), session.ring()).assess(kept)
                : Assessment.unanswered(kept));
      }
      if (options.json()) {
        Console.json(found.json());
      } else {
        print(found, session);
      }
      Consumer<String> out = options.json() ? Console::say : Console::print;
      if (options.json()) {
        findings(found).forEach(out);
      }
      SharedProcess.notice(folder).ifPresent(out);
      ErasingNotice.lines(session.ring(), folder).forEach(out);
    }
    return ExitCode.DONE.code();
  }

  private int show(BetweenMeetings laptop) throws IOException {
    BetweenMeetings.Status status = laptop.status(Clock.systemUTC().instant());
    if (options.json()) {
      Console.json(status);
    } else {
      LaptopStatusText.lines(status).forEach(Console::print);
      Console.print(laptop.asOf());
    }
    return ExitCode.DONE.code();
  }

  private int unanswered(RuntimeException failure, Assessment known) {
    int exit = FailureHandler.end(failure);
    FindingText.withPlan(known.findings()).forEach(Console::say);
    if (options.json()) {
      Console.json(
          new Unanswered(
              exit,
              String.valueOf(failure.getMessage()),
              known.parties(),
              known.findings(),
              known.plan()));
    }
    return exit;
  }

  /** The JSON of any failure, with what the stored records tell. */
  record Unanswered(
      int exit, String error, List<PartyState> parties, List<Finding> findings, List<Step> plan) {}

  private static List<String> findings(RingStatus found) {
    return FindingText.withPlan(found.assessment().findings());
  }

  private static boolean lacksVote(RingStatus found, String coordinator) {
    return found.assessment().parties().stream()
        .anyMatch(one ->
            one.name().equals(coordinator) && one.detail().equals(CoordinatorReport.NO_VOTE));
  }

  private void print(RingStatus found, Session session) throws InterruptedException {
    Console.print(StatusText.heading(found));
    (all ? StatusText.lines(found) : StatusSummary.lines(found)).forEach(Console::print);
    if (session.addresses().current().size() > 1) {
      Console.print("coordinators");
      session
          .api()
          .coordinators()
          .forEach((name, state) ->
              Console.print(
                  "  %-14s %s"
                      .formatted(
                          name, lacksVote(found, name) ? CoordinatorReport.NO_VOTE : state)));
    }
    ProtectionText.pointer(found.protections().lacking()).ifPresent(Console::print);
    findings(found).forEach(Console::print);
  }
}
