package io.countersign.deploy.doctor.internal;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.renewing.Renewal;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.hosts.ring.LocalFindings;
import io.countersign.admin.internal.hosts.survey.ClockSurvey;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.CurePlan;
import io.countersign.assessment.internal.findings.StolenSite;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What {@code doctor} finds.
 *
 * @param machine the checks of this machine's files and processes
 * @param findings the ring's assessment, and what this machine knows of its standbys and services
 * @param hosted those of the findings that are about the units of a site's host, or its nodes'
 *     tokens
 * @param lackingProtections those that the ring can get, if this machine's requester could ask it
 */
public record Examination(
    Diagnosis machine,
    List<Finding> findings,
    List<Finding> hosted,
    List<String> lackingProtections) {
  public Examination {
    findings = CurePlan.postponeUnsafeCures(findings);
  }

  public Examination(Diagnosis machine, List<Finding> findings, List<Finding> hosted) {
    this(machine, findings, hosted, List.of());
  }

  /** Runs all checks. A failed check does not prevent the others. */
  public static Examination of(RingFolder ring, Clock clock) throws InterruptedException {
    String name = "ring " + ring.path().getFileName();
    List<Diagnosis> parts = new ArrayList<>();
    for (Path staged : ring.stagedRestores()) {
      parts.add(
          Diagnoses.of(
              "restore",
              Verdict.NOTE,
              staged
                  + " holds the decrypted files of an unfinished restore: repeat countersign backup restore, or delete it"));
    }
    boolean site =
        SystemPlace.forHome(HostFindings.home(ring)).isPresent()
            && !Files.exists(ring.run().resolve("supervisor.lock"));
    Map<String, Finding> tokens = tokens(ring, site, clock);
    List<Finding> hosted =
        joined(List.copyOf(tokens.values()), site ? hosted(ring, clock) : List.of());
    if (!Files.isDirectory(ring.path())) {
      if (site && !Files.isDirectory(ring.ceremony())) {
        return new Examination(
            Diagnoses.group("this host", parts), joined(hosted, LocalFindings.of(ring)), hosted);
      }
      parts.add(missing(ring));
      List<Finding> found =
          joined(RequesterFiles.finding(ring).stream().toList(), LocalFindings.of(ring));
      return new Examination(Diagnoses.group(name, parts), found, List.of());
    }
    VerifiedRecords records = RequesterCheck.knownRecords(ring);
    RequesterCheck requester = RequesterCheck.of(ring, records, clock);
    List<Finding> group = ring.hasRequester() ? List.of() : GroupCheck.of(ring, records, clock);
    List<Finding> findings =
        requester
            .assessment()
            .with(group)
            .with(ring.hasRequester() ? List.of() : hostClock(ring, records, clock))
            .with(RefusalCheck.of(ring, records, clock))
            .with(LocalFindings.of(ring))
            .findings();
    parts.add(MachineCheck.of(ring.path()));
    for (String node : ring.nodeNames()) {
      if (tokens.containsKey(node) && tokens.get(node).state().isFault()) {
        parts.add(
            Diagnoses.wrong(
                node, "its files cannot be checked without its token: see its finding"));
        continue;
      }
      // Its old records would make renewed certificates look expired.
      Diagnosis files =
          SiteApprovers.in(ring).isDormant(node)
              ? Diagnoses.good(node, "is unused, and need not run")
              : withoutSymptoms(NodeCheck.of(ring.node(node), records, clock), findings);
      parts.add(withHost(files, hosted));
    }
    if (!site) {
      parts.add(supervisor(ring));
    }
    if (!requester.parts().isEmpty()) {
      parts.add(Diagnoses.group("service", requester.parts()));
    }
    return new Examination(
        Diagnoses.group(name, parts),
        joined(hosted, findings),
        hosted,
        requester.lackingProtections());
  }

  /** Compares the clock of a host without a requester with those of other hosts' coordinators. */
  private static List<Finding> hostClock(RingFolder folder, VerifiedRecords records, Clock clock)
      throws InterruptedException {
    for (NodeConfig node : RingHome.nodes(folder, Listener.SILENT)) {
      try (NodeKeys keys = NodeKeys.open(node, records, clock)) {
        return ClockSurvey.of(keys.ring(), name -> !folder.nodeNames().contains(name));
      } catch (ConfigException | TlsException reportedByNodeCheck) {
        // The check of that node names the problem, also a certificate that is not valid yet.
      }
    }
    return List.of();
  }

  /** Returns the problems of the nodes' tokens, by node. */
  private static Map<String, Finding> tokens(RingFolder ring, boolean site, Clock clock) {
    Map<String, Finding> found = TokenCheck.of(ring, site, clock);
    found.replaceAll((node, one) -> needsToken(ring, node) ? one : ofUnusedNode(one));
    return found;
  }

  /** Returns false for an unused node, unless its backup is renewed, which reads its secrets. */
  private static boolean needsToken(RingFolder ring, String node) {
    return !SiteApprovers.in(ring).isDormant(node) || Renewal.covers(ring, node);
  }

  private static Finding ofUnusedNode(Finding one) {
    return new Finding(
        one.cause(),
        one.subject(),
        Finding.State.ADVICE,
        "is unused, but " + one.text(),
        one.cure());
  }

  private static List<Finding> hosted(RingFolder ring, Clock clock) throws InterruptedException {
    try {
      Host host = Host.current(HostFindings.home(ring));
      HostFindings nodes = new HostFindings(ring, host, clock);
      List<Finding> found = nodes.find();
      return Stream.concat(
              nodes
                  .newest()
                  .map(known ->
                      StolenSite.explainAtSite(known, NetworkFindings.probe(known).explain(found)))
                  .orElse(found)
                  .stream(),
              new Separation(ring, host).find().stream())
          .toList();
    } catch (IOException e) {
      return List.of(
          Finding.of(
              FindingCause.UNIT_UNKNOWN,
              "units",
              Finding.State.UNKNOWN,
              "cannot be checked: " + Causes.of(e)));
    }
  }

  /** The host knows the cause of what the ring only sees as silence. */
  private static List<Finding> joined(List<Finding> hosted, List<Finding> others) {
    List<String> explained =
        hosted.stream().filter(one -> one.state().isFault()).map(Finding::subject).toList();
    return Stream.concat(
            hosted.stream(),
            others.stream()
                .filter(
                    one -> one.state() == Finding.State.LOST || !explained.contains(one.subject())))
        .toList();
  }

  /** Keeps a node whose files are sound from being called good while it does not work. */
  private static Diagnosis withHost(Diagnosis node, List<Finding> hosted) {
    return hosted.stream()
        .filter(one ->
            one.subject().endsWith(" " + node.subject()) && one.state() != Finding.State.ADVICE)
        .findFirst()
        .map(one ->
            new Diagnosis(
                node.subject(),
                Collections.max(List.of(hostVerdict(one), node.verdict())),
                "see its finding",
                node.parts()))
        .orElse(node);
  }

  private static Verdict hostVerdict(Finding finding) {
    if (finding.has(FindingCause.NODE_CLUSTER_UNKNOWN)) {
      return Verdict.NOTE;
    }
    return finding.has(FindingCause.NODE_OUTSIDE_CLUSTER) ? Verdict.AWAY : Verdict.WRONG;
  }

  /** Returns everything as one tree. */
  public Diagnosis diagnosis() {
    List<Diagnosis> parts = new ArrayList<>(machine.parts());
    findings.forEach(one -> parts.add(Diagnoses.of(one.subject(), verdict(one), one.sentence())));
    return Diagnoses.group(machine.subject(), parts);
  }

  /** A fault is this machine's if it is in the files of one of its devices, or in its service. */
  public Verdict verdict(Finding finding) {
    if (hosted.contains(finding) && finding.state() != Finding.State.ADVICE) {
      return hostVerdict(finding);
    }
    if (!finding.state().isFault()) {
      return Verdict.NOTE;
    }
    boolean here =
        machine.parts().stream()
            .map(Diagnosis::subject)
            .anyMatch(node ->
                lacksShare(finding, node)
                    || hasWrongClock(finding, node)
                    || finding.subject().equals("crypto service " + node));
    return here || finding.has(FindingCause.NODE_ROLLED_BACK) ? Verdict.WRONG : Verdict.AWAY;
  }

  private static boolean hasWrongClock(Finding finding, String node) {
    return finding.has(FindingCause.CLOCK_WRONG)
        && (finding.subject().equals(ClockOffset.THIS_MACHINE)
            || finding.subject().endsWith(" " + node));
  }

  private static boolean lacksShare(Finding finding, String node) {
    return finding.has(FindingCause.SHARE_MISSING)
        && List.of(finding.subject().split(",? ")).contains(node);
  }

  private static Diagnosis withoutSymptoms(Diagnosis node, List<Finding> findings) {
    if (findings.stream()
        .anyMatch(one ->
            one.has(FindingCause.NODE_ROLLED_BACK)
                && one.subject().endsWith(" " + node.subject()))) {
      return new Diagnosis(
          node.subject(),
          Verdict.WRONG,
          "see its finding",
          node.parts().stream()
              .filter(part -> !List.of("process", "shares").contains(part.subject()))
              .toList());
    }
    return findings.stream().noneMatch(one -> lacksShare(one, node.subject()))
        ? node
        : Diagnoses.group(
            node.subject(),
            node.parts().stream().filter(part -> !part.subject().equals("shares")).toList());
  }

  private static Diagnosis missing(RingFolder ring) {
    if (Files.isDirectory(ring.ceremony())) {
      return Diagnoses.wrong(
          "ceremony",
          "the ceremony that creates this ring is not finished: run the same command again, or end"
              + " it with countersign ring ceremony abort");
    }
    return Diagnoses.wrong(
        "folder", ring.path() + " is missing: create a ring with countersign up, or give --home");
  }

  /**
   * Returns the command that runs this machine's nodes. {@code up} needs the ring's own record and
   * requester, which a machine that joined the ring lacks.
   */
  private static String start(RingFolder ring) {
    if (RingHome.isLaptop(ring)) {
      return "countersign key meeting start";
    }
    return ring.exists() && ring.hasRequester()
        ? "countersign up"
        : Step.run(
                "ring",
                "supervise",
                "--home",
                HostFindings.home(ring).toString(),
                "--ring",
                ring.path().getFileName().toString())
            .line();
  }

  /** Checks that something restarts nodes that exit. */
  private static Diagnosis supervisor(RingFolder ring) {
    try {
      if (new LocalRing(ring).supervisor().isPresent()) {
        return Diagnoses.good("supervisor", "runs");
      }
      if (ring.nodeNames().isEmpty()) {
        return Diagnoses.good("supervisor", "none is needed, because this machine has no node");
      }
      boolean any = false;
      boolean external = false;
      for (String name : ring.nodeNames()) {
        NodeProcess node = new NodeProcess(ring.node(name));
        boolean supervised = node.alive().isPresent();
        any |= supervised;
        external |= !supervised && node.find().isPresent();
      }
      if (external && !any) {
        return Diagnoses.good("supervisor", "nodes are started from outside, as by systemd");
      }
      return Diagnoses.of(
          "supervisor",
          Verdict.NOTE,
          any
              ? "nodes are running, but no supervisor would restart them: run " + start(ring)
              : "nothing of this ring runs here: " + start(ring));
    } catch (IOException e) {
      return Diagnoses.wrong("supervisor", "its state cannot be read: " + Causes.of(e));
    }
  }
}
