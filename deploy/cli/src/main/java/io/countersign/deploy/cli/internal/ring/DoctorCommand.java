package io.countersign.deploy.cli.internal.ring;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.cures.CurePlan;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.ProposerOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.doctor.internal.CardCheck;
import io.countersign.deploy.doctor.internal.Examination;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign doctor}: diagnoses a ring and prints the findings. */
@Command(
    name = "doctor",
    description = {
      "Diagnose a ring and suggest fixes.",
      "The command checks the nodes on this machine, running or not, and the ring's"
          + " answers. It changes nothing. With --card it checks that card instead.",
      "On a site's host, 'sudo countersign doctor' also judges the systemd units.",
      "Exit codes: 0 no problems; 1 a problem on this machine; 2 problems only on other"
          + " machines."
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ProposerOptions who = new ProposerOptions();

  @Option(names = "--all", description = "Also show the checks that passed.")
  private boolean all;

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingHome.requireOwn(options.home()); // The checks load libraries that a node.conf names.
    Optional<Proposer> person = who.proposer(options);
    options.defaultToOnlyRing();
    Examination found =
        person.isPresent()
            ? new CardCheck(person.get(), who.card().named(), who.card().agent()).examine()
            : Examination.of(options.folder(), Clock.systemUTC());
    Diagnosis whole = found.diagnosis();
    if (options.json()) {
      Console.json(
          Json.read("diagnosis", Json.write(whole), ObjectNode.class)
              .putPOJO("findings", found.findings())
              .putPOJO("plan", CurePlan.of(found.findings()))
              .putPOJO("lackingProtections", found.lackingProtections()));
    } else {
      boolean open =
          exit(whole.verdict()) == ExitCode.DONE
              && found.findings().stream().anyMatch(one -> one.state() == Finding.State.UNKNOWN);
      Console.print(whole.subject() + ": " + (open ? "not fully checked" : word(whole)));
      List<String> lines = lines(found.machine(), all);
      lines.subList(1, lines.size()).forEach(Console::print);
      ProtectionText.pointer(found.lackingProtections()).ifPresent(Console::print);
      FindingText.withPlan(found.findings()).forEach(Console::print);
    }
    return exit(whole.verdict()).code();
  }

  private static ExitCode exit(Verdict worst) {
    return switch (worst) {
      case GOOD, NOTE -> ExitCode.DONE;
      case AWAY -> ExitCode.REMOTE;
      case WRONG -> ExitCode.LOCAL;
    };
  }

  /**
   * Formats a diagnosis as an indented tree. Unless {@code all} is set, passed checks below the
   * second level are omitted.
   */
  static List<String> lines(Diagnosis found, boolean all) {
    List<String> lines = new ArrayList<>();
    add(lines, found, "", all);
    return lines;
  }

  private static void add(List<String> lines, Diagnosis one, String indent, boolean all) {
    String text = one.text().isEmpty() ? word(one) : one.text();
    String mark = one.parts().isEmpty() ? sign(one.verdict()) + " " : "";
    lines.add(indent + mark + one.subject() + ": " + text);
    for (Diagnosis part : one.parts()) {
      if (all || part.verdict() != Verdict.GOOD || indent.isEmpty()) {
        add(lines, part, indent + "  ", all);
      }
    }
  }

  private static String word(Diagnosis group) {
    long wrong = group.leaves().filter(leaf -> leaf.verdict() == Verdict.WRONG).count();
    long away = group.leaves().filter(leaf -> leaf.verdict() == Verdict.AWAY).count();
    if (wrong > 0) {
      return wrong + " to fix here";
    }
    return away > 0 ? away + " to fix elsewhere" : "good";
  }

  private static String sign(Verdict verdict) {
    return switch (verdict) {
      case GOOD -> "+";
      case NOTE -> "-";
      case AWAY -> "?";
      case WRONG -> "!";
    };
  }
}
