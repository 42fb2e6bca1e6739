package io.countersign.deploy.cli.internal.demo;

import io.countersign.admin.internal.approving.accounts.ConsoleNodes;
import io.countersign.admin.internal.approving.console.ConsoleNode;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.PersonChange;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.console.internal.LocalConsole;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The demo's steps for a visitor with a browser, who plays both the approver and the operator. The
 * ring's machines approve everything, so the document key's quorum is raised to need the visitor.
 */
final class ConsoleVisit {
  private static final String NAME = "visitor";
  private static final Duration INVITATION = Duration.ofDays(1);

  private final RingOptions options;
  private final ConsoleNodes.Node node;
  private final BufferedReader answers = WordsPrompt.answers(false);

  /** Switches on the console of one node of a ring that has not started yet. */
  ConsoleVisit(RingOptions options) throws IOException {
    this.options = options;
    ConsoleNodes nodes = new ConsoleNodes(options.parties());
    this.node = nodes.switchOn(nodes.all().get(0).name());
  }

  void run(DemoFiles files, Stages stages) throws IOException, InterruptedException {
    ConsoleNodes.await(node);
    try (LocalConsole console = ConsoleNode.in(options.folder(), node.name()).serve(0)) {
      enrol(console.url(), stages);
      boolean signed;
      try (Session session = Session.open(options.folder())) {
        signed =
            new DemoSteps(session, options.folder(), files, stages)
                .runApproved(NAME, console.url());
      }
      Console.say("== the console shows the ring and the request's timeline. Press Enter to end.");
      var _ = answers.readLine();
      if (!signed) {
        throw new CommandFailure(
            ExitCode.REFUSED, "the request was refused: run the demo again to approve one");
      }
    }
  }

  /** Invites the visitor to the console at this origin, and makes their approval necessary. */
  private void enrol(URI origin, Stages stages) throws IOException, InterruptedException {
    stages.finish();
    Console.say("== 3. open this link, and enrol. You need an authenticator app:");
    Console.print(node.invite(origin, NAME, "all", Clock.systemUTC().instant().plus(INVITATION)));
    String jws = consent().enrolment();
    EnrolmentFile file = new EnrolmentFile(jws, Enrolment.verified(jws));
    Console.say("== 4. the ring signs a record: key main signs nothing without your approval");
    ChangeSettings change = ChangeSettings.waiting(Duration.ofMinutes(5));
    try (RingUpdater updater = RingUpdater.open(options.existing(), change, Console::say)) {
      ChangeResult result =
          updater.apply(
              ring ->
                  PersonChange.enrol(ring, file, "all", List.of(LocalPlan.MAIN))
                      .policy(policy -> policy.with(needingEveryone(ring))),
              NAME + " can approve");
      if (!result.isDone()) {
        throw new CommandFailure(ExitCode.REMOTE, "the ring did not sign the record");
      }
    }
  }

  private static AccessPolicy.Key needingEveryone(Ring ring) {
    AccessPolicy.Key old = ring.settings(LocalPlan.MAIN);
    Map<String, Integer> quorums =
        ring.inForce(Role.DEVICE).stream()
            .collect(Collectors.toMap(Ring.Party::name, device -> RingPlan.AGENTS + 1));
    return new AccessPolicy.Key(
        old.name(), quorums, old.selfApproval(), old.veto(), old.chained(), old.ownerConsent());
  }

  private ConsoleFolder.Entry consent() throws IOException {
    Console.say("   The page ends with a consent phrase, which you would tell the operator.");
    while (true) {
      Console.say("   Type the consent phrase:");
      String phrase = answers.readLine();
      if (phrase == null) {
        throw new CommandFailure(
            ExitCode.LOCAL, "the input ended before the consent phrase: run this in a terminal");
      }
      try {
        return node.store().consent(NAME, phrase);
      } catch (EvidenceException e) {
        Console.say("   " + String.valueOf(e.getMessage()).replace(e.check() + ": ", ""));
      }
    }
  }
}
